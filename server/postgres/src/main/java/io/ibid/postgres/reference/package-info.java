/** Finds the references that mean an insert which PostgreSQL lacks, so that they attach to no other row with its key. */
@NullMarked
package io.ibid.postgres.reference;

import org.jspecify.annotations.NullMarked;
