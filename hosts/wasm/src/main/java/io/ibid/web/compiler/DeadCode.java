package io.ibid.web.compiler;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import org.teavm.backend.wasm.model.WasmEntity;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmGlobal;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.instruction.WasmCall;
import org.teavm.backend.wasm.model.instruction.WasmFunctionReference;
import org.teavm.backend.wasm.model.instruction.WasmGetGlobal;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;
import org.teavm.backend.wasm.model.instruction.WasmInstructionList;
import org.teavm.backend.wasm.model.instruction.WasmSetGlobal;

/**
 * Shrinks the download by removing the functions and globals that nothing reaches. If this class overlooked a use,
 * writing the module would fail.
 */
final class DeadCode {
    private final Set<WasmEntity> reached = new HashSet<>();
    private final Deque<WasmInstructionList> unread = new ArrayDeque<>();

    private DeadCode() {}

    static void remove(WasmModule module) {
        DeadCode uses = new DeadCode();
        for (WasmFunction function : module.functions) {
            if (function.getExportName() != null || function == module.getStartFunction()) {
                uses.reach(function);
            }
        }
        module.globals.stream().filter(global -> global.getExportName() != null).forEach(uses::reach);
        while (!uses.unread.isEmpty()) {
            Code.forEach(uses.unread.remove(), uses::visit);
        }
        module.functions.removeIf(function -> !uses.reached.contains(function));
        module.globals.removeIf(global -> !uses.reached.contains(global));
        declareReferences(module);
    }

    /** A function's code may only refer to declared functions. The initial value of a global needs no declaration. */
    private static void declareReferences(WasmModule module) {
        module.functions.forEach(function -> function.setReferenced(false));
        for (WasmFunction function : module.functions) {
            Code.forEach(function.getBody(), instruction -> {
                if (instruction instanceof WasmFunctionReference reference) {
                    reference.getFunction().setReferenced(true);
                }
            });
        }
    }

    private void visit(WasmInstruction instruction) {
        switch (instruction) {
            case WasmCall call -> reach(call.getFunction());
            case WasmFunctionReference reference -> reach(reference.getFunction());
            case WasmGetGlobal get -> reach(get.getGlobal());
            case WasmSetGlobal set -> reach(set.getGlobal());
            default -> {}
        }
    }

    private void reach(WasmFunction function) {
        if (reached.add(function)) {
            unread.add(function.getBody());
        }
    }

    private void reach(WasmGlobal global) {
        if (reached.add(global)) {
            unread.add(global.getInitialValue());
        }
    }
}
