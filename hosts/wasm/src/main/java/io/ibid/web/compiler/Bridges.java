package io.ibid.web.compiler;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmLocal;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.WasmType;
import org.teavm.backend.wasm.model.instruction.WasmCall;
import org.teavm.backend.wasm.model.instruction.WasmCast;
import org.teavm.backend.wasm.model.instruction.WasmFunctionReference;
import org.teavm.backend.wasm.model.instruction.WasmGetLocal;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;
import org.teavm.backend.wasm.model.instruction.WasmSetLocal;
import org.teavm.backend.wasm.optimization.WasmUsageCounter;

/**
 * Shrinks the download. A virtual table holds a bridge for each method: a function that casts the receiver and calls
 * the method. If nothing else calls the method, as with every lambda, the method takes the bridge's place and casts the
 * receiver itself.
 */
final class Bridges {
    private Bridges() {}

    /** Leaves the replaced bridges to {@link DeadCode}. */
    static void merge(WasmModule module) {
        WasmUsageCounter counter = new WasmUsageCounter();
        counter.applyToModule(module);
        Map<WasmFunction, WasmFunction> methods = new HashMap<>();
        for (WasmFunction bridge : module.functions) {
            if (bridge.getName().contains("@caller")
                    && bridge.getBody().getLast() instanceof WasmCall call
                    && counter.usages(call.getFunction()) == 1
                    && onlyCastsReceiver(bridge, call.getFunction())) {
                castReceiver(call.getFunction());
                call.getFunction().setType(bridge.getType());
                methods.put(bridge, call.getFunction());
            }
        }
        for (WasmInstruction instruction : StartFunction.instructions(module)) {
            if (instruction instanceof WasmFunctionReference reference) {
                reference.setFunction(methods.getOrDefault(reference.getFunction(), reference.getFunction()));
            }
        }
    }

    private static boolean onlyCastsReceiver(WasmFunction bridge, WasmFunction method) {
        List<? extends WasmType> given = bridge.getType().getParameterTypes();
        List<? extends WasmType> taken = method.getType().getParameterTypes();
        List<WasmInstruction> code = new ArrayList<>();
        bridge.getBody().forEach(code::add);
        return method.getImportName() == null
                && method.getExportName() == null
                && code.size() == given.size() + 2
                && code.get(1) instanceof WasmCast cast
                && cast.getTargetType() == taken.getFirst()
                && given.subList(1, given.size()).equals(taken.subList(1, taken.size()));
    }

    /** A method that ignores its receiver needs no cast: the virtual table has proved the receiver's class. */
    private static void castReceiver(WasmFunction method) {
        WasmLocal parameter = method.getLocalVariables().getFirst();
        WasmType.Reference type =
                (WasmType.Reference) method.getType().getParameterTypes().getFirst();
        WasmLocal receiver = new WasmLocal(type, parameter.getName());
        Set<WasmLocal> used = new HashSet<>();
        Code.replaceLocals(method.getBody(), local -> {
            used.add(local);
            return local == parameter ? receiver : local;
        });
        if (used.contains(parameter)) {
            method.add(receiver);
            method.getBody().addFirst(new WasmSetLocal(receiver));
            method.getBody().addFirst(new WasmCast(type));
            method.getBody().addFirst(new WasmGetLocal(parameter));
        }
    }
}
