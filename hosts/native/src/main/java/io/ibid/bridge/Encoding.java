package io.ibid.bridge;

import io.ibid.bridge.calls.AppCbor;
import io.ibid.core.platform.ArrayViews;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of a request, and so of its answers. The rows of a result are encoded first, as a list of chunks, and
 * are then copied once into their message.
 */
enum Encoding {
    /** A chunk is any number of rows, each with four bytes of length. */
    CBOR {
        private static final int BYTES_WITH_32_BIT_LENGTH = 0x5a;

        // A map whose only field is "rows", up to the length of that byte string.
        private static final byte[] ONLY_ROWS = {(byte) 0xa1, 0x64, 'r', 'o', 'w', 's', BYTES_WITH_32_BIT_LENGTH};

        @Override
        Value decode(byte[] bytes, ParseBudget budget) {
            return AppCbor.decode(bytes, budget, "");
        }

        @Override
        void write(ByteWriter out, Value value) {
            Cbor.write(out, value);
        }

        @Override
        byte[] fromCbor(Status status, long id, byte[] cbor) {
            return Message.of(status, id, cbor);
        }

        @Override
        byte[] chunk(ResultRow row, ByteWriter scratch) {
            row.appendCbor(scratch.clear().fixed32(0));
            return ByteBuffer.wrap(scratch.toByteArray())
                    .putInt(scratch.size() - Integer.BYTES)
                    .array();
        }

        @Override
        byte[] replyWithRow(long id, ResultRow row, ByteWriter scratch) {
            int rowAt = scratch.clear().bytes(ONLY_ROWS).fixed64(0).size();
            row.appendCbor(scratch);
            int rowBytes = scratch.size() - rowAt;
            byte[] message = Message.of(Status.REPLY, id, scratch);
            ArrayViews.putInt(message, ONLY_ROWS.length, Integer.BYTES + rowBytes);
            ArrayViews.putInt(message, rowAt - Integer.BYTES, rowBytes);
            return message;
        }

        @Override
        List<byte[]> chunks(byte[] rows) {
            return List.of(rows);
        }

        @Override
        byte[] result(Status status, long id, List<byte[]> chunks, Value.Struct fields) {
            ByteWriter out = new ByteWriter();
            Cbor.write(out, fields);
            Cbor.write(out, Value.of("rows"));
            byte[] head = out.u8(BYTES_WITH_32_BIT_LENGTH).toByteArray();
            head[0]++; // counts one more entry; the first byte of so small a map holds its size
            long length = lengthOf(chunks);
            ByteBuffer body = Message.allocate(head.length + Integer.BYTES + length)
                    .put(head)
                    .putInt((int) length);
            chunks.forEach(body::put);
            return Message.end(body, status, id);
        }
    },

    /** A chunk is one row. The rows and the ids of a result are arrays. */
    JSON {
        @Override
        Value decode(byte[] bytes, ParseBudget budget) {
            return BinaryJson.parse(bytes, budget);
        }

        @Override
        void write(ByteWriter out, Value value) {
            BinaryJson.write(out, value);
        }

        @Override
        byte[] fromCbor(Status status, long id, byte[] cbor) {
            return message(status, id, Cbor.decode(cbor));
        }

        @Override
        byte[] chunk(ResultRow row, ByteWriter scratch) {
            return chunk(row.value(), scratch);
        }

        private byte[] chunk(Value row, ByteWriter scratch) {
            write(scratch.clear(), row);
            return scratch.toByteArray();
        }

        @Override
        List<byte[]> chunks(byte[] rows) {
            List<byte[]> chunks = new ArrayList<>();
            ByteWriter scratch = new ByteWriter();
            for (ByteReader in = new ByteReader(rows); in.remaining() > 0; ) {
                chunks.add(chunk(Cbor.read(in.slice(in.fixed32())), scratch));
            }
            return chunks;
        }

        @Override
        byte[] result(Status status, long id, List<byte[]> chunks, Value.Struct fields) {
            ByteWriter out = new ByteWriter();
            write(
                    out,
                    fields.get("ids") instanceof Value.Binary ids
                            ? fields.with("ids", Cbor.decode(ids.bytes()))
                            : fields);
            String rows = fields.isEmpty() ? "\"rows\":[" : ",\"rows\":[";
            byte[] head = out.truncate(out.size() - 1) // without the closing brace
                    .bytes(rows.getBytes(StandardCharsets.US_ASCII))
                    .toByteArray();
            int commas = Math.max(chunks.size() - 1, 0);
            ByteBuffer body = Message.allocate(head.length + lengthOf(chunks) + commas + "]}".length())
                    .put(head);
            for (int i = 0; i < chunks.size(); i++) {
                (i == 0 ? body : body.put((byte) ',')).put(chunks.get(i));
            }
            return Message.end(body.put((byte) ']').put((byte) '}'), status, id);
        }
    };

    /** The memory of a chunk in a list, without its bytes. */
    static final int CHUNK_BYTES = 24;

    /** JSON begins with an ASCII character, and a CBOR map never does. {@code ibid.c} has the same rule. */
    static Encoding of(byte[] request) {
        return request.length > 0 && request[0] >= 0 ? JSON : CBOR;
    }

    abstract Value decode(byte[] bytes, ParseBudget budget);

    abstract void write(ByteWriter out, Value value);

    /** Returns the message with a body that the engine has encoded. */
    abstract byte[] fromCbor(Status status, long id, byte[] cbor);

    abstract byte[] chunk(ResultRow row, ByteWriter scratch);

    /** Converts the field {@code rows} of one part that the engine has sent. */
    abstract List<byte[]> chunks(byte[] rows);

    /** Returns the message with the rows and the other fields of a result. */
    abstract byte[] result(Status status, long id, List<byte[]> chunks, Value.Struct fields);

    /** Returns the reply to a read that has found one row. */
    byte[] replyWithRow(long id, ResultRow row, ByteWriter scratch) {
        return result(Status.REPLY, id, List.of(chunk(row, scratch)), Value.Struct.EMPTY);
    }

    byte[] message(Status status, long id, Value body) {
        ByteWriter out = new ByteWriter();
        write(out, body);
        return Message.of(status, id, out);
    }

    static long memoryOf(List<byte[]> chunks) {
        return lengthOf(chunks) + (long) CHUNK_BYTES * chunks.size();
    }

    static long lengthOf(List<byte[]> chunks) {
        long length = 0;
        for (byte[] chunk : chunks) {
            length += chunk.length;
        }
        return length;
    }
}
