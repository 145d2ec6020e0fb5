import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Numbers invoices, and writes to disk only once for each block of numbers. With --reserve, it saves the block's end. */
public class Invoices {
    private static final int BLOCK = 10;
    private static long next;

    public static void main(String[] args) throws IOException {
        boolean reserves = args.length > 0 && args[0].equals("--reserve");
        var file = new RandomAccessFile("next-invoice", "rws");
        // A new file is durable only once its folder has been synced.
        try (var folder = FileChannel.open(Path.of("."))) {
            folder.force(true);
        }
        next = file.length() == 0 ? 0 : Long.parseLong(file.readLine());

        // Without an executor, the server handles one request at a time.
        var server = HttpServer.create(new InetSocketAddress(8000), 0);
        server.createContext("/invoices", exchange -> {
            if (next % BLOCK == 0) {
                file.seek(0);
                file.writeBytes(Long.toString(reserves ? next + BLOCK : next));
            }
            byte[] body = Long.toString(next++).getBytes();
            exchange.sendResponseHeaders(201, body.length);
            try (var out = exchange.getResponseBody()) {
                out.write(body);
            }
        });
        System.out.println("continuing with invoice " + next);
        server.start();
    }
}
