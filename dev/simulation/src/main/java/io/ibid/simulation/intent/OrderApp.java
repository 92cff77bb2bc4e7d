package io.ibid.simulation.intent;

import io.ibid.core.value.Value;

/** The versions of the app, which differ in what they declare. The old and the new one hide some of each other's values. */
enum OrderApp {
    OLD("""
            note STRING, guests COUNTER, seats MAP OF STRING, position REGISTER (lat INTEGER), \
            lines LIST (dish STRING, served BOOLEAN, qty COUNTER), \
            rows ARRAY (_id STRING, sku STRING, shelf INTEGER, weight INTEGER)"""),
    NEW("""
            note STRING, guests COUNTER, tips COUNTER, seats MAP OF STRING, \
            position REGISTER (lat INTEGER, floor INTEGER), \
            lines LIST (dish STRING, served BOOLEAN, qty COUNTER, cook STRING), \
            rows ARRAY (_id STRING, sku STRING, shelf INTEGER, weight NUMBER, unit STRING REQUIRED)"""),

    /** The app on release 0.5.0. It hides nothing, since that release drops hidden values. The oracle reads through it. */
    RELEASED("""
            note STRING, guests COUNTER, tips COUNTER, seats MAP OF STRING, position REGISTER OF INTEGER, \
            lines LIST (dish STRING, served BOOLEAN, qty COUNTER, cook STRING), rows ARRAY"""),

    /** Imitates {@link #RELEASED} on this build: its INSERT restarts the counters that it declares. */
    IMITATED(RELEASED.definitions),

    /** An app without a schema, whose statements declare the types. */
    INLINE(RELEASED.definitions),

    /** An app or a backend that declares nothing. */
    UNDECLARED("");

    private final String definitions;

    OrderApp(String definitions) {
        this.definitions = definitions;
    }

    String schema() {
        return this == IMITATED || this == INLINE || this == UNDECLARED ? "" : declaration();
    }

    /** Returns the collection as the app's statements name it. */
    String collection() {
        return this == IMITATED || this == INLINE ? declaration() : "orders";
    }

    String insertDirective() {
        return this == IMITATED ? "/*+ {\"#restart_counters\": true} */ " : "";
    }

    private String declaration() {
        return "COLLECTION orders (" + definitions + ")";
    }

    /** Whether the app writes as on 0.5.0, where an INSERT sets its counters, and no statement saves a form. */
    boolean isReleased() {
        return this == RELEASED || this == IMITATED;
    }

    /** Returns what the app should show of a stored row, which is empty if it hides the row. */
    Value.Struct visiblePart(Value.Struct row) {
        if (this == OLD) {
            Value weight = row.get("weight");
            return row.with("unit", Value.MISSING).with("weight", weight instanceof Value.Int ? weight : Value.MISSING);
        }
        return this == NEW && row.indexOf("unit") < 0 ? Value.Struct.EMPTY : row;
    }
}
