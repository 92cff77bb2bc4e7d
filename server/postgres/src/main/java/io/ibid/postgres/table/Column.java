package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/** A column of a {@link Table}. Immutable. */
public final class Column {
    /** Who writes a column, and how. */
    enum Role {
        KEY,
        REGISTER,
        COUNTER,
        GENERATED
    }

    private final String name;
    private final String sqlName;
    private final int number;
    private final DeclaredType declared;
    private final DeclaredType.Resolved type;
    private final Role role;

    /** @param number PostgreSQL's attnum, which a renamed column keeps; 0 if the catalog no longer has the column */
    Column(String name, int number, DeclaredType declared, DeclaredType.Resolved type, Role role) {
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
