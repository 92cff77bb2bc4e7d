/**
 * {@code ./ibid demo}: a server and small peers as processes of their own, real documents, links that are cut, edits
 * that conflict.
 *
 * <p>The peers are driven from outside, over HTTP, as anybody could. Every link between two of them runs through a
 * {@link io.ibid.cli.demo.Cable}, which counts its bytes and can be cut. The server runs in the demo's own process, and
 * lets the console cut cables and edit on peers through {@link io.ibid.cli.demo.DemoRoutes}.
 *
 * <p>With {@code --radio}, four peers in this process sync over a simulated radio: see {@link io.ibid.cli.demo.Cabin}.
 */
@NullMarked
package io.ibid.cli.demo;

import org.jspecify.annotations.NullMarked;
