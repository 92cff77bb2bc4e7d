package io.ibid.bench.scaling;

/** How the job of a feature grows with the data. */
enum Growth {
    CONSTANT(3),
    LINEAR(15);

    /** The greatest acceptable factor for ten times the data. */
    final int factorMax;

    Growth(int factorMax) {
        this.factorMax = factorMax;
    }
}
