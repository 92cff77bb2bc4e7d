package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A column of a {@link Table}. Immutable. */
public final class Column {
    /** Who writes a column, and how. */
    enum Role {
        KEY,
        REGISTER,
        COUNTER,
        GENERATED,
        READ_ONLY,

        /** Documents lack the column. A table has it only for its filter, or because the stream sends it. */
        OMITTED
    }

    private final String name;
    private final String sqlName;
    private final int number;
    private final DeclaredType declared;
    private final DeclaredType.Resolved type;
    private final Role role;
    private final long sequence;

    /** @param number PostgreSQL's attnum, which a renamed column keeps; 0 if the catalog no longer has the column */
    Column(String name, int number, DeclaredType declared, DeclaredType.Resolved type, Role role) {
        this(name, number, declared, type, role, 0);
    }

    Column(String name, int number, DeclaredType declared, DeclaredType.Resolved type, Role role, long sequence) {
        this.sequence = sequence;
        this.name = name;
        this.sqlName = Sql.identifier(name);
        this.number = number;
        this.declared = declared;
        this.type = type;
        this.role = role;
    }

    public String name() {
        return name;
    }

    public String sqlName() {
        return sqlName;
    }

    /** Returns the column for a comparison. A domain over an enum has no equality of its own. */
    public String sqlOperand() {
        return sqlName() + "::" + sqlType();
    }

    public boolean isCounter() {
        return role == Role.COUNTER;
    }

    /** Returns whether only PostgreSQL may write the column. */
    public boolean isGenerated() {
        return role == Role.GENERATED;
    }

    /** Returns whether a device's write to the column is rejected. */
    public boolean isReadOnly() {
        return role == Role.READ_ONLY;
    }

    /** Returns the oid of the sequence that fills this key column, or 0. */
    public long sequence() {
        return sequence;
    }

    ColumnType conversion() {
        return type.conversion();
    }

    boolean isDecimal() {
        return List.of("\"pg_catalog\".\"numeric\"", "\"pg_catalog\".\"_numeric\"")
                .contains(sqlType());
    }

    boolean isOmitted() {
        return role == Role.OMITTED;
    }

    Column omitted() {
        return new Column(name, number, declared, type, Role.OMITTED);
    }

    /** Returns whether only PostgreSQL knows the syntax of the column's values. */
    public boolean isOpaque() {
        return type.conversion().isOpaque();
    }

    boolean isKey() {
        return role == Role.KEY;
    }

    int number() {
        return number;
    }

    DeclaredType declared() {
        return declared;
    }

    String sqlType() {
        return type.sqlName();
    }

    /** Returns PostgreSQL's input for a value, which is null for null and for a missing field. */
    public @Nullable String toSql(Value value) throws UnfitValue {
        if (value instanceof Value.Null || value instanceof Value.Missing) {
            return null;
        }
        try {
            return type.conversion().toSql(value);
        } catch (UnfitValue e) {
            throw named(e);
        }
    }

    /** Rejects an update of the field that would erase the column by accident. */
    public void requireIntended(Value before, Value after) throws UnfitValue {
        try {
            type.conversion().requireIntended(before, after);
        } catch (UnfitValue e) {
            throw named(e);
        }
    }

    private UnfitValue named(UnfitValue e) {
        return new UnfitValue(e.sqlState(), "the column " + sqlName() + " cannot hold the value: " + e.getMessage());
    }

    Value fromSql(@Nullable String text) {
        return text == null ? Value.NULL : type.conversion().fromSql(text);
    }
}
