/**
 * The system parameters of one database: their names, their valid values and their present values. The environment sets
 * them at the start, and ALTER SYSTEM changes them. The parts of a database read them through
 * {@link io.ibid.core.settings.Parameters#current}, and the code that runs the statement notifies these parts of a
 * change. Nothing is stored, so a reopened database starts from its initial values.
 *
 * <p>Each parameter is a constant of {@link io.ibid.core.settings.Catalogue} and a line in the server's
 * {@code settings.properties}.
 * A test checks that the two agree.
 */
@NullMarked
package io.ibid.core.settings;

import org.jspecify.annotations.NullMarked;
