package io.ibid.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ibid.testkit.Wait;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A loopback connection on which a test writes HTTP itself, one character a byte. */
public final class RawConnection implements AutoCloseable {
    private static final Pattern LENGTH = Pattern.compile("(?i)content-length: (\\d+)");

    private final Socket socket;

    public RawConnection(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(Wait.LIMIT_MS);
    }

    public RawConnection send(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
        return this;
    }

    /** The next response with its body; does not wait for the connection to end. */
    public String response() throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append(read(1));
        }
        Matcher length = LENGTH.matcher(head);
        return head + (length.find() ? read(Integer.parseInt(length.group(1))) : "");
    }

    public String read(int count) throws IOException {
        byte[] bytes = socket.getInputStream().readNBytes(count);
        if (bytes.length < count) {
            throw new EOFException("the server closed the connection");
        }
        return new String(bytes, ISO_8859_1);
    }

    /** Waits until the server has closed or reset the connection, and returns what it sent until then. */
    public String awaitClose() throws IOException {
        StringBuilder rest = new StringBuilder();
        InputStream in = socket.getInputStream();
        try {
            for (int next = in.read(); next >= 0; next = in.read()) {
                rest.append((char) next);
            }
            return rest.toString();
        } catch (SocketException reset) {
            return rest.toString();
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
