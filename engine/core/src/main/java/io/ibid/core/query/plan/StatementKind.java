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
    /** A SELECT that also answers what its execution took. */
    PROFILE(Needs.SOURCE),
    /** A mutation that also answers what its execution took. */
    PROFILED_MUTATION(Needs.TARGET),
    /** Says which indexes would help another statement. */
    ADVISE(Needs.SOURCE),
    /** Creates them as well. */
    ADVISE_AND_PROVISION(Needs.ADVISED_SCHEMA);

    private final Needs needs;

    StatementKind(Needs needs) {
        this.needs = needs;
    }

    /** What a command does, whether or not it makes sense. */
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

    /** What the same statement is when it also answers its profile. */
    public StatementKind profiled() {
        return switch (this) {
            case SELECT -> PROFILE;
            case INSERT, UPDATE, DELETE, EVICT -> PROFILED_MUTATION;
            default -> this;
        };
    }

    /** What {@code Statement.execute} has to be called with. */
    public Needs needs() {
        return needs;
    }

    /** Whether the statement changes documents and so needs the write lock. */
    public boolean isMutation() {
        return needs == Needs.TARGET;
    }

    /** How messages call it. */
    public String text() {
        return this == PROFILED_MUTATION ? "PROFILE" : name().replace('_', ' ');
    }

    /** {@code queryType} of the HTTP answer. */
    public String queryType() {
        return switch (this) {
            case SELECT, SHOW, EXPLAIN, PROFILE, PROFILED_MUTATION, ADVISE, ADVISE_AND_PROVISION, EXECUTE_FUNCTION ->
                "select";
            case INSERT, UPDATE, DELETE, EVICT, ALTER_SYSTEM, CREATE_INDEX, DROP_INDEX -> "mutation";
        };
    }

    /** The surroundings that a kind of statement works on. */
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
