package io.ibid.core.query.function;

/** Receives reports of work whose size a value decides, such as matching a string. */
public interface WorkMeter {

    /**
     * Reports work. A meter with a deadline checks it after enough work, and throws if it has passed.
     *
     * @param steps about one for each character or element that is visited
     */
    void spend(long steps);
}
