package io.ibid.web.compiler;

import io.ibid.web.classlib.Checked;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.teavm.model.ClassHolder;
import org.teavm.model.Instruction;
import org.teavm.model.MethodReference;
import org.teavm.model.Variable;
import org.teavm.model.instructions.BinaryInstruction;
import org.teavm.model.instructions.BinaryOperation;
import org.teavm.model.instructions.ConstructArrayInstruction;
import org.teavm.model.instructions.ConstructMultiArrayInstruction;
import org.teavm.model.instructions.IntegerConstantInstruction;
import org.teavm.model.instructions.LongConstantInstruction;
import org.teavm.model.instructions.NegateInstruction;
import org.teavm.model.instructions.NumericOperandType;

/**
 * Routes through {@link Checked} the instructions that TeaVM computes wrongly or lets trap. No handler runs after a
 * trap.
 */
final class TrapChecks {
    private static final MethodReference LENGTH =
            new MethodReference(Checked.class, "arrayLength", int.class, void.class);

    private TrapChecks() {}

    static void insert(ClassHolder type) {
        // TeaVM's own runtime starts before exceptions can be made.
        if (!type.getName().equals(Checked.class.getName())
                && (!type.getName().startsWith("org.teavm.") || type.getName().startsWith("org.teavm.classlib."))) {
            type.getMethods().forEach(method -> insert(Instructions.of(method.getProgram())));
        }
    }

    private static void insert(List<Instruction> instructions) {
        Set<Variable> positive = new HashSet<>();
        for (Instruction instruction : instructions) {
            switch (instruction) {
                case IntegerConstantInstruction constant
                when constant.getConstant() > 0 -> positive.add(constant.getReceiver());
                case LongConstantInstruction constant
                when constant.getConstant() > 0 -> positive.add(constant.getReceiver());
                case ConstructArrayInstruction array
                when !positive.contains(array.getSize()) ->
                    array.insertPrevious(Instructions.staticCall(LENGTH, null, array.getSize()));
                case ConstructMultiArrayInstruction array ->
                    array.getDimensions()
                            .forEach(size -> array.insertPrevious(Instructions.staticCall(LENGTH, null, size)));
                case NegateInstruction negation
                when !isInteger(negation.getOperandType()) ->
                    negation.replace(
                            call("negate", negation.getOperandType(), negation.getReceiver(), negation.getOperand()));
                case BinaryInstruction binary
                when !positive.contains(binary.getSecondOperand()) -> checkDivision(binary);
                default -> {}
            }
        }
    }

    private static void checkDivision(BinaryInstruction binary) {
        boolean isRemainder = binary.getOperation() == BinaryOperation.MODULO;
        if (isRemainder || binary.getOperation() == BinaryOperation.DIVIDE && isInteger(binary.getOperandType())) {
            binary.replace(call(
                    isRemainder ? "remainder" : "divide",
                    binary.getOperandType(),
                    binary.getReceiver(),
                    binary.getFirstOperand(),
                    binary.getSecondOperand()));
        }
    }

    private static boolean isInteger(NumericOperandType type) {
        return type == NumericOperandType.INT || type == NumericOperandType.LONG;
    }

    private static Instruction call(String name, NumericOperandType type, Variable result, Variable... operands) {
        Class<?>[] signature = new Class<?>[operands.length + 1];
        Class<?> primitive = switch (type) {
            case INT -> int.class;
            case LONG -> long.class;
            case FLOAT -> float.class;
            case DOUBLE -> double.class;
        };
        Arrays.fill(signature, primitive);
        return Instructions.staticCall(new MethodReference(Checked.class, name, signature), result, operands);
    }
}
