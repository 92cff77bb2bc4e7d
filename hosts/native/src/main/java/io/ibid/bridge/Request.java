package io.ibid.bridge;

import io.ibid.bridge.calls.AppCbor;
import io.ibid.core.query.Statement;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Fields;

/**
 * A decoded request.
 *
 * @param heldBytes estimates the memory of the arguments
 */
record Request(String method, Value.Struct arguments, Encoding encoding, long heldBytes) implements Fields {
    /** How a call takes part in the order of a queue's statements. */
    enum Access {
        /** The call must start before later writes do. */
        READ,
        /** Later reads see its effect, and closing waits for its outcome. */
        WRITE,
        NONE
    }

    static Request decode(String method, byte[] bytes, Encoding encoding, ParseBudget budget) {
        try {
            Value.Struct arguments = asObject(bytes.length == 0 ? Value.NULL : encoding.decode(bytes, budget));
            if (arguments.get("args") instanceof Value.Binary cbor) {
                arguments = arguments.with("args", asObject(AppCbor.decode(cbor.bytes(), budget, ".args")));
            }
            return new Request(method, arguments, encoding, budget.usedBytes());
        } catch (MalformedException e) {
            throw Errors.invalid("Invalid arguments: " + e.getMessage());
        }
    }

    private static Value.Struct asObject(Value value) {
        return switch (value) {
            case Value.Struct struct -> struct;
            case Value.Null ignored -> Value.Struct.EMPTY;
            default -> throw Errors.invalid("Invalid arguments: they must be an object");
        };
    }

    /** Any statement but a plain SELECT counts as a write, which is safe, and needs no parsing. */
    Access access() {
        if (method.equals(Methods.EXECUTE)) {
            return isSelect() ? Access.READ : Access.WRITE;
        }
        if (method.equals(Methods.BEGIN)) {
            return Access.READ;
        }
        return Methods.WRITES.contains(method) ? Access.WRITE : Access.NONE;
    }

    boolean isSelect() {
        return beginsWith("SELECT");
    }

    /** Estimates the memory of the prepared query, if there is one. */
    long queryBytes() {
        return arguments.get("query") instanceof Value.Text(String query) ? Statement.memoryBytes(query) : 0;
    }

    /** Returns whether this is a statement that writes documents. It may return false for an unusual one. */
    boolean isMutation() {
        return beginsWith("INSERT") || beginsWith("UPDATE") || beginsWith("DELETE") || beginsWith("EVICT");
    }

    private boolean beginsWith(String keyword) {
        if (!(arguments.get("query") instanceof Value.Text(String query))) {
            return false;
        }
        if (query.startsWith(keyword)) {
            return true;
        }
        int start = 0;
        while (start < query.length() && Character.isWhitespace(query.charAt(start))) {
            start++;
        }
        return query.regionMatches(true, start, keyword, 0, keyword.length());
    }
}
