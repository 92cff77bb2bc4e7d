package io.ibid.legacy;

/** The direction in which documents are sorted. */
public enum DittoSortDirection {
    Ascending,
    Descending
}
