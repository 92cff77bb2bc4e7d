package io.ibid.web.classlib;

import io.ibid.core.platform.NumberBackports;
import io.ibid.core.platform.StaticOf;
import org.teavm.jso.JSBody;

/** Arithmetic, and numbers as text. */
public final class NumberStandIns {
    private NumberStandIns() {}

    /** TeaVM's digits can name the neighbouring number. JavaScript's are the shortest that give the number back, as the JDK's are. */
    @StaticOf(Double.class)
    @JSBody(params = "number", script = """
            if (number === 0) return Object.is(number, -0) ? '-0.0' : '0.0';
            if (Math.abs(number) >= 1e-3 && Math.abs(number) < 1e7) return number + (Number.isInteger(number) ? '.0' : '');
            const shortest = number.toExponential();
            return (shortest.includes('.') ? shortest : number.toExponential(1)).replace(/e\\+?/, 'E');""")
    public static native String toString(double number);

    @StaticOf(Math.class)
    public static long multiplyHigh(long a, long b) {
        return NumberBackports.unsignedMultiplyHigh(a, b) - (a >> 63 & b) - (b >> 63 & a);
    }
}
