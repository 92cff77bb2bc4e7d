/**
 * The data routes: statements, remote queries and attachments.
 *
 * <p>A connection is a virtual thread of the web server and only moves bytes. Parsing a body, running a statement and
 * encoding rows happen on a bounded pool of platform threads, which all databases share. So a scan never delays
 * {@code /health} or another connection. The pool thread spools the rows and releases the snapshot, and the connection
 * sends the spool at the client's pace.
 */
@NullMarked
package io.ibid.server.api;

import org.jspecify.annotations.NullMarked;
