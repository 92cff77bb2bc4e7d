package io.ibid.core.value;

/**
 * A key of a hash table that stands for a value, so that a host can hash that value with a secret seed. Equal keys have
 * values that are equal in the {@link ValueOrder}.
 */
public interface ValueKey {
    Value value();
}
