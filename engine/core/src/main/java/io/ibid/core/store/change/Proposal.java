package io.ibid.core.store.change;

/** The result of a {@code Decision}. */
public sealed interface Proposal permits Change, Need {}
