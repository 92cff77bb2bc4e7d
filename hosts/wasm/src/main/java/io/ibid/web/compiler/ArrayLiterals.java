package io.ibid.web.compiler;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.teavm.model.Instruction;
import org.teavm.model.Program;
import org.teavm.model.Variable;
import org.teavm.model.instructions.ConstructArrayInstruction;
import org.teavm.model.instructions.InitClassInstruction;
import org.teavm.model.instructions.IntegerConstantInstruction;

/**
 * Keeps the order of evaluation around an array literal, which every call with variable arguments has. TeaVM moves the
 * preceding assignment into any element that reads its variable, even past the effects of earlier elements. So it would
 * compile {@code x = first(); y = second(); f(y, x)} as {@code f(second(), first())}.
 */
final class ArrayLiterals {
    private ArrayLiterals() {}

    /** Puts a statement before each literal. TeaVM moves nothing past it, and generates no code for it. */
    static void keepOrder(Program program) {
        List<Instruction> instructions = Instructions.of(program);
        Set<Variable> lengths = new HashSet<>();
        for (Instruction instruction : instructions) {
            if (instruction instanceof IntegerConstantInstruction length && length.getConstant() > 1) {
                lengths.add(length.getReceiver());
            }
        }
        for (Instruction instruction : instructions) {
            if (instruction instanceof ConstructArrayInstruction array && lengths.contains(array.getSize())) {
                InitClassInstruction barrier = new InitClassInstruction();
                barrier.setClassName(Object.class.getName());
                instruction.insertPrevious(barrier);
            }
        }
    }
}
