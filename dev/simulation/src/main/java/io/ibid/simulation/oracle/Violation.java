package io.ibid.simulation.oracle;

/** An invariant does not hold in a simulated run. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String invariant;

    public Violation(String invariant, String what) {
        super(invariant + ": " + what);
        this.invariant = invariant;
    }

    public Violation(String invariant, Throwable cause) {
        super(invariant + ": " + cause, cause);
        this.invariant = invariant;
    }

    /** Returns the invariant's name, such as I1. */
    public String invariant() {
        return invariant;
    }
}
