package io.ibid.core.query.plan;

import io.ibid.core.query.syntax.Command;

/** What a statement does. */
public enum StatementKind {
    SELECT(Needs.SOURCE),
    INSERT(Needs.TARGET),
    UPDATE(Needs.TARGET),
    DELETE(Needs.TARGET),
    EVICT(Needs.TARGET),
    SHOW(Needs.SETTINGS),
    ALTER_SYSTEM(Needs.SETTINGS),
    CREATE_INDEX(Needs.SCHEMA),
    DROP_INDEX(Needs.SCHEMA),
    EXECUTE_FUNCTION(Needs.PROCEDURES),
    /** Shows the plan of another statement. */
    EXPLAIN(Needs.SOURCE),
    /** A SELECT that also returns its profile. */
    PROFILE(Needs.SOURCE),
    /** A mutation that also returns its profile. */
    PROFILED_MUTATION(Needs.TARGET),
    /** Suggests indexes that would help another statement. */
    ADVISE(Needs.SOURCE),
    /** Suggests indexes for another statement, and creates them. */
    ADVISE_AND_PROVISION(Needs.ADVISED_SCHEMA);

    private final Needs needs;

    StatementKind(Needs needs) {
        this.needs = needs;
    }

    /** Returns the kind of a command, even of one that is semantically invalid. */
    public static StatementKind of(Command command) {
        return switch (command) {
            case Command.Select select -> SELECT;
            case Command.Insert insert -> INSERT;
            case Command.Update update -> UPDATE;
            case Command.Remove remove -> remove.evict() ? EVICT : DELETE;
            case Command.Tombstone tombstone -> DELETE;
            case Command.SetParameter set -> ALTER_SYSTEM;
            case Command.ResetParameter reset -> ALTER_SYSTEM;
            case Command.Show show -> SHOW;
            case Command.CreateIndex create -> CREATE_INDEX;
            case Command.DropIndex drop -> DROP_INDEX;
            case Command.ExecuteFunction call -> EXECUTE_FUNCTION;
            case Command.Explain explain -> EXPLAIN;
            case Command.Profile profile -> of(profile.command()).profiled();
            case Command.Advise advise -> advise.provision() ? ADVISE_AND_PROVISION : ADVISE;
            case Command.RemoteQuery remote -> SELECT;
        };
    }

    /** Returns the kind of the same statement when it also returns its profile. */
    public StatementKind profiled() {
        return switch (this) {
            case SELECT -> PROFILE;
            case INSERT, UPDATE, DELETE, EVICT -> PROFILED_MUTATION;
            default -> this;
        };
    }

    /** Returns what {@code Statement.execute} must be called with. */
    public Needs needs() {
        return needs;
    }

    /** Returns whether the statement changes documents, and so needs the write lock. */
    public boolean isMutation() {
        return needs == Needs.TARGET;
    }

    /** Returns the kind's name in messages. */
    public String text() {
        return this == PROFILED_MUTATION ? "PROFILE" : name().replace('_', ' ');
    }

    /** Returns the {@code queryType} of the HTTP response. */
    public String queryType() {
        return switch (this) {
            case SELECT, SHOW, EXPLAIN, PROFILE, PROFILED_MUTATION, ADVISE, ADVISE_AND_PROVISION, EXECUTE_FUNCTION ->
                "select";
            case INSERT, UPDATE, DELETE, EVICT, ALTER_SYSTEM, CREATE_INDEX, DROP_INDEX -> "mutation";
        };
    }

    /** The part of a database that a kind of statement works on. */
    public enum Needs {
        SOURCE,
        TARGET,
        SETTINGS,
        SCHEMA,
        PROCEDURES,
        /** A source and the schema. */
        ADVISED_SCHEMA
    }
}
