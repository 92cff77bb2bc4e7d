package io.ibid.web.compiler;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.teavm.model.Instruction;
import org.teavm.model.Phi;
import org.teavm.model.Program;
import org.teavm.model.Variable;
import org.teavm.model.instructions.NullCheckInstruction;
import org.teavm.model.util.InstructionVariableMapper;

/**
 * Removes the phis that only merge a value with its own null-checked copies. TeaVM leaves one in every loop for each
 * reference that the loop uses. The optimizer of V8 12.4 can cycle for ever on their types, and the process then never
 * exits. The oldest supported browsers are not known to have a fix.
 */
final class NullCheckPhis {
    /** Leads from a checked copy, or from a removed phi, towards the original value. */
    private final Map<Variable, Variable> sources = new HashMap<>();

    private final Set<Variable> removed = new HashSet<>();

    private NullCheckPhis() {}

    static void remove(Program program) {
        new NullCheckPhis().removeFrom(program);
    }

    private void removeFrom(Program program) {
        for (Instruction instruction : Instructions.of(program)) {
            if (instruction instanceof NullCheckInstruction check) {
                sources.put(check.getReceiver(), check.getValue());
            }
        }
        int before;
        do {
            before = removed.size();
            program.getBasicBlocks().forEach(block -> block.getPhis().removeIf(this::bypass));
        } while (removed.size() > before);
        InstructionVariableMapper uses =
                new InstructionVariableMapper(value -> removed.contains(value) ? original(value) : value);
        program.getBasicBlocks().forEach(uses::apply);
    }

    private boolean bypass(Phi phi) {
        Set<Variable> merged = new HashSet<>();
        phi.getIncomings().forEach(incoming -> merged.add(original(incoming.getValue())));
        merged.remove(phi.getReceiver());
        if (merged.size() != 1) {
            return false;
        }
        sources.put(phi.getReceiver(), merged.iterator().next());
        return removed.add(phi.getReceiver());
    }

    private Variable original(Variable value) {
        Variable source = sources.get(value);
        return source == null ? value : original(source);
    }
}
