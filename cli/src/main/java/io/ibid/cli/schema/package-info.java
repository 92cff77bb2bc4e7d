/**
 * {@link io.ibid.cli.schema.SchemaCommand}: proposes a schema from stored documents, checks them against one, and sets
 * that of a running process. Documents are read as an export reads them, so the database's own schema hides nothing.
 */
@NullMarked
package io.ibid.cli.schema;

import org.jspecify.annotations.NullMarked;
