package io.ibid.core.query.function;

/** A string that reports each read to the limits, so that a matcher from a library can be stopped. One thread. */
final class MeteredText implements CharSequence {
    private static final int STEPS_PER_REPORT = 1 << 14;

    private final String text;
    private final int stepsPerChar;
    private final WorkMeter limits;
    private int steps;

    private MeteredText(String text, int stepsPerChar, WorkMeter limits) {
        this.text = text;
        this.stepsPerChar = stepsPerChar;
        this.limits = limits;
    }

    /** Returns the string itself if its work is so small that it can be reported beforehand. */
    static CharSequence of(String text, int stepsPerChar, WorkMeter limits) {
        long steps = (long) text.length() * stepsPerChar;
        if (steps > 16 * STEPS_PER_REPORT) {
            return new MeteredText(text, stepsPerChar, limits);
        }
        limits.spend(steps);
        return text;
    }

    @Override
    public char charAt(int index) {
        steps += stepsPerChar;
        if (steps >= STEPS_PER_REPORT) {
            limits.spend(steps);
            steps = 0;
        }
        return text.charAt(index);
    }

    @Override
    public int length() {
        return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return text.substring(start, end);
    }

    @Override
    public String toString() {
        return text;
    }
}
