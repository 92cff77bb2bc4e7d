package io.ibid.cli.client;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Cuts the JSON of a response into values without parsing them: it only follows brackets and strings. What is wrong inside
 * a value is for the parser to find.
 */
final class JsonPieces implements AutoCloseable {
    /** No document may be so large; whoever forgets a bracket should not fill the memory. */
    private static final int PIECE_BYTES_MAX = 16 * 1024 * 1024;

    private static final int END = -1;

    private final InputStream bytes;
    private int ahead;

    /** Takes over the stream, which should be buffered. */
    JsonPieces(InputStream bytes) throws IOException {
        this.bytes = bytes;
        this.ahead = bytes.read();
    }

    /** Something is wrong between the values, or a value does not end. */
    static final class Broken extends Exception {
        private static final long serialVersionUID = 1L;

        private Broken(String problem) {
            super(problem, null, false, false);
        }

        String problem() {
            return String.valueOf(getMessage());
        }
    }

    /** Skips white space and then the given character, if it is the next one. */
    boolean skipIf(char wanted) throws IOException {
        skipSpace();
        if (ahead != wanted) {
            return false;
        }
        read();
        return true;
    }

    /** The bytes of a value, without its separator. */
    byte[] value() throws IOException, Broken {
        skipSpace();
        ByteArrayOutputStream piece = new ByteArrayOutputStream(512);
        int depth = 0;
        do {
            switch (ahead) {
                case END -> throw new Broken("a value does not end");
                case '"' -> string(piece);
                case '{', '[' -> {
                    depth++;
                    append(piece);
                }
                case '}', ']' -> {
                    depth--;
                    append(piece);
                }
                default -> append(piece);
            }
        } while (depth > 0 || (depth == 0 && isWithinWord(piece)));
        return piece.toByteArray();
    }

    /** Numbers, true, false and null have no bracket that ends them. */
    private boolean isWithinWord(ByteArrayOutputStream piece) {
        boolean wordEnds = ahead == END || ahead == ',' || ahead == ']' || ahead == '}' || isSpace(ahead);
        byte[] soFar = wordEnds || piece.size() > 64 ? new byte[0] : piece.toByteArray();
        return soFar.length > 0 && soFar[0] != '{' && soFar[0] != '[' && soFar[0] != '"';
    }

    private void string(ByteArrayOutputStream piece) throws IOException, Broken {
        append(piece);
        while (ahead != '"') {
            if (ahead == '\\') {
                append(piece);
            }
            if (ahead == END) {
                throw new Broken("a string does not end");
            }
            append(piece);
        }
        append(piece);
    }

    private void append(ByteArrayOutputStream piece) throws IOException, Broken {
        if (piece.size() == PIECE_BYTES_MAX) {
            throw new Broken("a value is larger than 16 MiB");
        }
        piece.write(read());
    }

    private void skipSpace() throws IOException {
        while (isSpace(ahead)) {
            read();
        }
    }

    private static boolean isSpace(int character) {
        return character == ' ' || character == '\n' || character == '\r' || character == '\t';
    }

    private int read() throws IOException {
        int character = ahead;
        ahead = bytes.read();
        return character;
    }

    @Override
    public void close() {
        try {
            bytes.close();
        } catch (IOException leftOpen) {
            throw new java.io.UncheckedIOException(leftOpen);
        }
    }
}
