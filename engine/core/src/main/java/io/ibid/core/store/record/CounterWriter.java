package io.ibid.core.store.record;

import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.Node;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import org.jspecify.annotations.Nullable;

/**
 * Writes a counter and the plain number of the same name as one value. So a count survives although some of its writers
 * declare the counter, and others do not. Confined to the statement.
 */
record CounterWriter(Edit edit, Typing typing) {

    /** Returns the later of the counters at a path, or null. */
    @Nullable
    Node storedAt(Path path) {
        Node whole = edit.variant(path, FieldType.COUNTER);
        Node pn = edit.variant(path, FieldType.PN_COUNTER);
        return whole == null || (pn != null && pn.dot().compareTo(whole.dot()) > 0) ? pn : whole;
    }

    /** @param isDeclared whether the statement sees the counter even if a later number hides it */
    void increment(Path path, FieldType type, Value amount, boolean isDeclared) {
        if (type == FieldType.COUNTER) {
            edit.revealStart(path);
        }
        edit.startFromNumber(path, type, !isDeclared);
        if (type == FieldType.COUNTER) {
            edit.increment(path, TypedFields.integer(amount));
        } else {
            edit.pnIncrement(path, amount);
        }
    }

    /** Gives a counter a number in place of its count, and in place of a plain number. */
    void set(Path path, FieldType type, Value number) {
        if (type == FieldType.PN_COUNTER) {
            edit.startFromNumber(path, type, false);
        }
        unsetNumber(path, type);
        if (type == FieldType.COUNTER) {
            edit.counter(path, TypedFields.integer(number));
        } else {
            edit.pnSet(path, number);
        }
    }

    /**
     * Assigns a declared PN counter of an existing document. Such a counter has no restart, so two concurrent assignments
     * would both add their differences. It therefore takes only its first number, which is a start value, or its count.
     */
    void assignPn(Path path, Value number) {
        Node counter = edit.variant(path, FieldType.PN_COUNTER);
        if (counter != null && !(typing.mayRead() && hasCount(counter, number))) {
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION,
                    path + " is a PN_COUNTER, which cannot be set, because two concurrent assignments would add up."
                            + " Write APPLY " + path + " PN_INCREMENT BY the difference, or use a COUNTER");
        }
        unsetNumber(path, FieldType.PN_COUNTER);
        if (counter != null) {
            edit.pnSet(path, number);
        } else if (!edit.pnStart(path, number)) {
            edit.set(path, number); // the first increment starts from this register
        }
    }

    static boolean hasCount(Node counter, Value number) {
        return ValueOrder.compare(counter.value(), number) == 0;
    }

    /**
     * Follows the write of a register that no statement has asked for by name. The stored counter gets the number too,
     * because the readers that declare it do not see the register. A PN counter cannot restart, so it gives way to the
     * register, from which its next increment starts.
     */
    void follow(Path path, Value value) {
        Node counter = storedAt(path);
        if (counter == null || !(typing.typeAt(path) == null || isPlainNumber(path))) {
            return;
        }
        Value count = counter.type().asCount(value);
        if (count instanceof Value.Int(long number) && counter.type() == FieldType.COUNTER) {
            if (count.equals(counter.value())) {
                edit.increment(path, 0); // the counter stays the later variant, and keeps concurrent increments
            } else {
                edit.restart(path, number);
            }
        } else if (count != null && hasCount(counter, count)) {
            edit.pnSet(path, count);
        } else if (count != null || value instanceof Value.Null) {
            edit.unset(path, counter.type());
        }
    }

    /** Removes the number of another type that a declared field would show after its own variant is gone. */
    boolean unsetStandIn(Path path) {
        FieldType declared = typing.typeAt(path);
        if (declared != null && declared.isCounter()) {
            return unsetNumber(path, declared);
        }
        Node counter = isPlainNumber(path) ? storedAt(path) : null;
        return counter != null && edit.unset(path, counter.type());
    }

    private boolean unsetNumber(Path path, FieldType counter) {
        Node register = edit.variant(path, FieldType.REGISTER);
        return register != null && counter.asCount(register.value()) != null && edit.unset(path, FieldType.REGISTER);
    }

    private boolean isPlainNumber(Path path) {
        FieldShape shape = typing.shapeAt(path);
        return shape != null && shape.kind().isPlainNumber();
    }

    /** Fails for a fraction or a string, which is meant as the count, but would only hide it. */
    static void requireFitting(Path path, FieldType counter, Value value) {
        if ((value instanceof Value.Float || value instanceof Value.Text) && counter.asCount(value) == null) {
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION,
                    path + " is a " + counter + ", which cannot hold " + Json.write(value) + ". Pass "
                            + (counter == FieldType.COUNTER ? "an integer" : "a number")
                            + ", or UNSET the field first to change its type");
        }
    }
}
