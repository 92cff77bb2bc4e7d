package io.ibid.web.compiler;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.teavm.model.Instruction;
import org.teavm.model.MethodReference;
import org.teavm.model.Program;
import org.teavm.model.Variable;
import org.teavm.model.instructions.InvocationType;
import org.teavm.model.instructions.InvokeInstruction;

/** Reads and makes instructions of TeaVM's intermediate code. */
final class Instructions {
    private Instructions() {}

    /** Returns a copy of the instructions, so that the caller may change the program. */
    static List<Instruction> of(@Nullable Program program) {
        List<Instruction> all = new ArrayList<>();
        if (program != null) {
            program.getBasicBlocks().forEach(block -> block.forEach(all::add));
        }
        return all;
    }

    static InvokeInstruction staticCall(MethodReference method, @Nullable Variable result, Variable... arguments) {
        InvokeInstruction call = new InvokeInstruction();
        call.setType(InvocationType.SPECIAL);
        call.setMethod(method);
        call.setReceiver(result);
        call.setArguments(arguments);
        return call;
    }
}
