package io.ibid.core.query.function;

import io.ibid.core.platform.DoubleText;
import io.ibid.core.value.Value;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;

/** The functions over numbers. */
final class NumberFunctions {
    /** No number has a digit this far from the decimal point. */
    private static final int DIGITS_MAX = 400;

    private NumberFunctions() {}

    static List<Function> all() {
        return List.of(
                Function.strict("abs", 1, 1, NumberFunctions::abs),
                Function.strict("ceil", 1, 1, (a, in) -> rounded("ceil", a[0], in)),
                Function.strict("floor", 1, 1, (a, in) -> rounded("floor", a[0], in)));
    }

    static List<Function> additions() {
        return List.of(
                rounding("round", RoundingMode.HALF_UP),
                rounding("round_even", RoundingMode.HALF_EVEN),
                rounding("trunc", RoundingMode.DOWN),
                Function.strict("sign", 1, 1, NumberFunctions::sign),
                Function.strict("sqrt", 1, 1, NumberFunctions::squareRoot),
                Function.strict("power", 2, 2, NumberFunctions::power),
                Function.strict("pi", 0, 0, (a, in) -> Value.of(Math.PI)));
    }

    private static Function rounding(String name, RoundingMode mode) {
        return Function.strict(name, 1, 2, (a, in) -> {
            Value digits = a.length == 2 ? Arithmetic.wholeAsInteger(a[1]) : Value.of(0);
            return Arithmetic.isNumber(a[0]) && digits instanceof Value.Int(long places)
                    ? round(a[0], (int) Math.max(-DIGITS_MAX, Math.min(DIGITS_MAX, places)), mode)
                    : in.wrongType(name);
        });
    }

    /** Rounds the decimal that a number shows. The float nearest to 2.675 is slightly less, but counts as a tie. */
    private static Value round(Value number, int places, RoundingMode mode) {
        double real = Arithmetic.toDouble(number);
        if (!Double.isFinite(real)) {
            return number;
        }
        BigDecimal decimal = number instanceof Value.Int(long whole)
                ? BigDecimal.valueOf(whole)
                : new BigDecimal(DoubleText.of(real));
        if (places < decimal.scale()) {
            decimal = decimal.setScale(places, mode);
        }
        return number instanceof Value.Int && decimal.toBigInteger().bitLength() < Long.SIZE
                ? Value.of(decimal.longValue())
                : Value.of(Double.parseDouble(decimal.toString()));
    }

    private static Value sign(Value[] arguments, Invocation in) {
        if (!Arithmetic.isNumber(arguments[0])) {
            return in.wrongType("sign");
        }
        double number = Arithmetic.toDouble(arguments[0]);
        return Value.of(number > 0 ? 1 : number < 0 ? -1 : 0);
    }

    private static Value squareRoot(Value[] arguments, Invocation in) {
        if (!Arithmetic.isNumber(arguments[0])) {
            return in.wrongType("sqrt");
        }
        double number = Arithmetic.toDouble(arguments[0]);
        return number < 0 ? Value.NULL : Value.of(Math.sqrt(number));
    }

    private static Value power(Value[] arguments, Invocation in) {
        if (!Arithmetic.isNumber(arguments[0]) || !Arithmetic.isNumber(arguments[1])) {
            return in.wrongType("power");
        }
        double base = Arithmetic.toDouble(arguments[0]);
        double exponent = Arithmetic.toDouble(arguments[1]);
        if ((base == 0 && exponent < 0) || (base < 0 && exponent != Math.floor(exponent))) {
            return Value.NULL;
        }
        boolean isOdd = false;
        if (Arithmetic.wholeAsInteger(arguments[1]) instanceof Value.Int(long whole)) {
            if (whole >= 0
                    && arguments[0] instanceof Value.Int
                    && bySquaring(arguments[0], whole) instanceof Value.Int exact) {
                return exact;
            }
            isOdd = (whole & 1) != 0;
        }
        double magnitude = Power.of(Math.abs(base), exponent);
        return Value.of(base < 0 && isOdd ? -magnitude : magnitude);
    }

    /** Raises an integer to a power that is not negative. The result is an imprecise float if it overflows. */
    private static Value bySquaring(Value base, long exponent) {
        if (exponent == 0) {
            return Value.of(1);
        }
        Value half = bySquaring(base, exponent / 2);
        Value square = Arithmetic.multiply(half, half);
        return exponent % 2 == 0 ? square : Arithmetic.multiply(square, base);
    }

    private static Value abs(Value[] arguments, Invocation in) {
        return switch (arguments[0]) {
            case Value.Int number -> number.value() < 0 ? Arithmetic.negate(number) : number;
            case Value.Float number -> Value.of(Math.abs(number.value()));
            default -> in.wrongType("abs");
        };
    }

    /** Rounds up or down. The result is a float, whatever the operand's type. */
    private static Value rounded(String name, Value operand, Invocation in) {
        if (!Arithmetic.isNumber(operand)) {
            return in.wrongType(name);
        }
        double number = Arithmetic.toDouble(operand);
        return Value.of(name.equals("ceil") ? Math.ceil(number) : Math.floor(number));
    }
}
