/**
 * {@code ./ibid demo}: a server and small peers sync real documents, links are cut, and edits conflict.
 *
 * <p>The peers are processes of their own, which the demo drives over HTTP like any other client. Every link between
 * two of them runs through a {@link io.ibid.cli.demo.Cable}, which counts its bytes and can be cut. The server runs in
 * the demo's own process, and lets the console cut cables and edit on peers through
 * {@link io.ibid.cli.demo.DemoRoutes}.
 *
 * <p>With {@code --radio}, four peers in this process sync over a simulated radio: see {@link io.ibid.cli.demo.Cabin}.
 */
@NullMarked
package io.ibid.cli.demo;

import org.jspecify.annotations.NullMarked;
