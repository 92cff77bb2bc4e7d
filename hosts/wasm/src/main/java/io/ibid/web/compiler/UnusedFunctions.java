package io.ibid.web.compiler;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.instruction.WasmCall;
import org.teavm.backend.wasm.model.instruction.WasmFunctionReference;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;

/**
 * Shrinks the download by removing the functions that nothing reaches. If this class overlooked a use, writing the
 * module would fail.
 */
final class UnusedFunctions {
    private final Set<WasmFunction> reached = new HashSet<>();
    private final Deque<WasmFunction> unread = new ArrayDeque<>();

    private UnusedFunctions() {}

    /** Also declares exactly those functions as referenced that an instruction refers to. */
    static void remove(WasmModule module) {
        UnusedFunctions uses = new UnusedFunctions();
        for (WasmFunction function : module.functions) {
            function.setReferenced(false);
            if (function.getExportName() != null || function == module.getStartFunction()) {
                uses.reach(function);
            }
        }
        module.globals.forEach(global -> Code.forEach(global.getInitialValue(), uses::visit));
        while (!uses.unread.isEmpty()) {
            Code.forEach(uses.unread.remove().getBody(), uses::visit);
        }
        module.functions.removeIf(function -> !uses.reached.contains(function));
    }

    private void visit(WasmInstruction instruction) {
        if (instruction instanceof WasmCall call) {
            reach(call.getFunction());
        } else if (instruction instanceof WasmFunctionReference reference) {
            reference.getFunction().setReferenced(true);
            reach(reference.getFunction());
        }
    }

    private void reach(WasmFunction function) {
        if (reached.add(function)) {
            unread.add(function);
        }
    }
}
