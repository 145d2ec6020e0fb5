import { WebSocket } from 'ws';

const HEARTBEAT_MILLIS = 1000;
const RETRY_MILLIS = 500;

/** A WebSocket that reconnects for ever, and calls `onOpen` each time. */
export function keepConnected(url, onOpen) {
  let socket;

  function connect() {
    socket = new WebSocket(url, { handshakeTimeout: HEARTBEAT_MILLIS });
    socket.on('open', () => {
      closeWhenSilent(socket);
      onOpen();
    });
    socket.on('error', (error) => console.error(`${url}: ${error.message}`));
    socket.on('close', () => setTimeout(connect, RETRY_MILLIS));
  }

  connect();
  return { isOpen: () => socket.readyState === WebSocket.OPEN, send: (data) => socket.send(data) };
}

/** A peer that is cut off, or loses power, does not close its connections. */
function closeWhenSilent(socket) {
  let hasAnswered = true;
  const heartbeat = setInterval(() => {
    if (!hasAnswered) return socket.terminate();
    hasAnswered = false;
    socket.ping();
  }, HEARTBEAT_MILLIS);
  socket.on('pong', () => (hasAnswered = true));
  socket.on('close', () => clearInterval(heartbeat));
}
