/**
 * Runs statements on a database in a folder that this process has opened, or behind a URL. Commands and the shell see
 * one interface, {@link io.ibid.cli.client.StatementClient}. Rows are streamed in both cases, so a result may be larger
 * than memory.
 */
@NullMarked
package io.ibid.cli.client;

import org.jspecify.annotations.NullMarked;
