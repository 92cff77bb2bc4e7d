package io.ibid.core.remote;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/** Reads the body of a response: its rows and their summary. Not thread-safe. */
public final class ResponseRows {
    private final ByteReader rows;
    private final Value.Struct summary;
    private final ParseBudget budget;
    private final long summaryBytes;

    /**
     * @param budget pays for the summary and for one row at a time
     * @throws MalformedException when the bytes are not a body; each row is checked when it is read
     */
    public ResponseRows(byte[] body, ParseBudget budget) {
        ByteReader in = new ByteReader(body);
        this.rows = new ByteReader(in.blob());
        if (!(Cbor.read(in, budget) instanceof Value.Struct about)) {
            throw new MalformedException("a response without its summary");
        }
        in.expectEnd();
        this.summary = about;
        this.budget = budget;
        this.summaryBytes = budget.usedBytes();
    }

    /** {@code warnings}, at most ten, and {@code totalWarningsCount}. */
    public Value.Struct summary() {
        return summary;
    }

    /** The next row, or null after the last one. */
    public Value.@Nullable Struct next() {
        if (rows.remaining() == 0) {
            return null;
        }
        budget.refund(budget.usedBytes() - summaryBytes);
        if (Cbor.read(rows, budget) instanceof Value.Struct row) {
            return row;
        }
        throw new MalformedException("a row is not an object");
    }

    /** Makes a body. */
    public static final class Writer {
        private final ByteWriter rows = new ByteWriter(1024);

        public void add(Value.Struct row) {
            Cbor.write(rows, row);
        }

        /** Bytes of the rows so far. */
        public int size() {
            return rows.size();
        }

        public byte[] finish(Value.Struct summary) {
            ByteWriter body = new ByteWriter(rows.size() + 256).blob(rows.toByteArray());
            Cbor.write(body, summary);
            return body.toByteArray();
        }
    }
}
