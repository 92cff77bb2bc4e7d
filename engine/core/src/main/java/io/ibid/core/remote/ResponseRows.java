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
     * @param budget is charged for the summary and for one row at a time
     * @throws MalformedException if the bytes are not a valid body. Each row is checked only when it is read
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

    /** Returns the summary: at most ten {@code warnings}, and {@code totalWarningsCount}. */
    public Value.Struct summary() {
        return summary;
    }

    /** Returns the next row, or null after the last one. */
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

    /** Builds the body of a response. */
    public static final class Writer {
        private final ByteWriter rows = new ByteWriter(1024);

        public void add(Value.Struct row) {
            Cbor.write(rows, row);
        }

        /** Returns the bytes of the rows so far. */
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
