package io.ibid.core.query.schema;

import io.ibid.core.value.FieldType;
import io.ibid.core.value.Value;

/** The type that a definition gives a field. */
public enum ShapeKind {
    STRING(FieldType.REGISTER),
    /** An integer, or a float that is whole and fits 64 bits, since JavaScript has only floats. */
    INTEGER(FieldType.REGISTER),
    NUMBER(FieldType.REGISTER),
    BOOLEAN(FieldType.REGISTER),
    BINARY(FieldType.REGISTER),
    ARRAY(FieldType.REGISTER),
    /** An object that is written as a whole: a REGISTER with fields, a composite id, or an object inside a register. */
    OBJECT(FieldType.REGISTER),
    /** Any value, written as a whole. */
    REGISTER(FieldType.REGISTER),
    MAP(FieldType.MAP),
    /** A map that statements read and write as an array. */
    LIST(FieldType.MAP),
    COUNTER(FieldType.COUNTER),
    PN_COUNTER(FieldType.PN_COUNTER),
    ATTACHMENT(FieldType.ATTACHMENT);

    private final FieldType storedAs;

    ShapeKind(FieldType storedAs) {
        this.storedAs = storedAs;
    }

    /** Returns the kind that declares only this CRDT type. */
    public static ShapeKind of(FieldType type) {
        return switch (type) {
            case REGISTER -> REGISTER;
            case MAP -> MAP;
            case COUNTER -> COUNTER;
            case PN_COUNTER -> PN_COUNTER;
            case ATTACHMENT -> ATTACHMENT;
        };
    }

    /** Returns the CRDT type of a field of this kind. */
    public FieldType storedAs() {
        return storedAs;
    }

    public boolean isPlainNumber() {
        return this == INTEGER || this == NUMBER;
    }

    /** Returns whether a float counts as an {@link #INTEGER}. */
    public static boolean isWhole(double number) {
        return number == Math.rint(number) && Math.abs(number) < 0x1p63;
    }

    /** Returns whether a value other than NULL may be written to a field of this kind, whatever it contains. */
    public boolean accepts(Value value) {
        return switch (this) {
            case STRING -> value instanceof Value.Text;
            case INTEGER, COUNTER ->
                value instanceof Value.Int || (value instanceof Value.Float(double number) && isWhole(number));
            case NUMBER, PN_COUNTER -> value instanceof Value.Int || value instanceof Value.Float;
            case BOOLEAN -> value instanceof Value.Bool;
            case BINARY -> value instanceof Value.Binary;
            case ARRAY, LIST -> value instanceof Value.Array;
            case OBJECT, MAP -> value instanceof Value.Struct;
            case ATTACHMENT -> AttachmentTokenShape.matches(value);
            case REGISTER -> true;
        };
    }

    /** Describes the accepted values, for messages. */
    public String description() {
        return switch (this) {
            case STRING, NUMBER, BOOLEAN, REGISTER -> "a " + name();
            case INTEGER, ARRAY -> "an " + name();
            case BINARY -> name();
            case OBJECT -> "an object";
            case MAP -> "an object (MAP)";
            case LIST -> "an array (LIST)";
            case COUNTER -> "an integer (COUNTER)";
            case PN_COUNTER -> "a number (PN_COUNTER)";
            case ATTACHMENT -> "an attachment token (ATTACHMENT)";
        };
    }
}
