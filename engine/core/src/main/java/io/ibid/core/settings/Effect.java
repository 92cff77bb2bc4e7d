package io.ibid.core.settings;

/** When a change of a parameter takes effect. */
public enum Effect {
    /** For all operations that begin afterwards. */
    AT_ONCE,
    /** At the next start, so only the environment or the configuration can set it; ALTER SYSTEM only warns. */
    AT_START,
    /**
     * Never. The parameter exists so that programs written for Ditto keep working. Its value is kept and shown, and
     * setting it warns.
     */
    NONE
}
