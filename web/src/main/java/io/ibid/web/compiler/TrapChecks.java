package io.ibid.web.compiler;

import io.ibid.web.classlib.Checked;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.teavm.model.ClassHolder;
import org.teavm.model.Instruction;
import org.teavm.model.MethodReference;
import org.teavm.model.Variable;
import org.teavm.model.instructions.BinaryInstruction;
import org.teavm.model.instructions.ConstructArrayInstruction;
import org.teavm.model.instructions.IntegerConstantInstruction;
import org.teavm.model.instructions.LongConstantInstruction;
import org.teavm.model.instructions.NumericOperandType;

/** Routes integer divisions and array allocations through {@link Checked}. TeaVM's strict mode lets them trap, and no handler runs then. */
final class TrapChecks {
    private static final MethodReference LENGTH =
            new MethodReference(Checked.class, "arrayLength", int.class, void.class);

    private TrapChecks() {}

    static void insert(ClassHolder type) {
        // TeaVM's own runtime starts before exceptions can be made.
        if (!type.getName().equals(Checked.class.getName()) && !type.getName().startsWith("org.teavm.")) {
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
                case BinaryInstruction binary
                when !positive.contains(binary.getSecondOperand()) -> checkDivision(binary);
                default -> {}
            }
        }
    }

    private static void checkDivision(BinaryInstruction binary) {
        boolean isInteger =
                binary.getOperandType() == NumericOperandType.INT || binary.getOperandType() == NumericOperandType.LONG;
        String name = switch (binary.getOperation()) {
            case DIVIDE -> isInteger ? "divide" : null;
            case MODULO -> "remainder";
            default -> null;
        };
        Class<?> type = switch (binary.getOperandType()) {
            case INT -> int.class;
            case LONG -> long.class;
            case FLOAT -> float.class;
            case DOUBLE -> double.class;
        };
        if (name != null) {
            MethodReference checked = new MethodReference(Checked.class, name, type, type, type);
            binary.replace(Instructions.staticCall(
                    checked, binary.getReceiver(), binary.getFirstOperand(), binary.getSecondOperand()));
        }
    }
}
