"""What both services share: a threaded HTTP server that speaks JSON."""
import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def serve(port, handle):
    """Answers each request with handle(path, headers, body). The body of a GET is None."""

    class Handler(BaseHTTPRequestHandler):
        def respond(self):
            length = int(self.headers.get("Content-Length", 0))
            body = json.loads(self.rfile.read(length)) if length else None
            reply = json.dumps(handle(self.path, self.headers, body)).encode()
            self.send_response(200)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(reply)))
            self.end_headers()
            self.wfile.write(reply)

        do_GET = do_POST = respond

        def log_request(self, *_):
            pass

    ThreadingHTTPServer(("", port), Handler).serve_forever()
