package io.ibid.web.compiler;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.teavm.backend.wasm.model.WasmField;
import org.teavm.backend.wasm.model.WasmGlobal;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.WasmStructure;
import org.teavm.backend.wasm.model.WasmType;
import org.teavm.backend.wasm.model.instruction.WasmCall;
import org.teavm.backend.wasm.model.instruction.WasmFunctionReference;
import org.teavm.backend.wasm.model.instruction.WasmGetGlobal;
import org.teavm.backend.wasm.model.instruction.WasmGetLocal;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;
import org.teavm.backend.wasm.model.instruction.WasmInstructionList;
import org.teavm.backend.wasm.model.instruction.WasmInt32Constant;
import org.teavm.backend.wasm.model.instruction.WasmNullConstant;
import org.teavm.backend.wasm.model.instruction.WasmStructNew;
import org.teavm.backend.wasm.model.instruction.WasmStructNewDefault;
import org.teavm.backend.wasm.model.instruction.WasmStructSet;
import org.teavm.backend.wasm.optimization.WasmUsageCounter;

/**
 * Shrinks the download. The start function fills the description and the virtual table of each class field by field.
 * Here those values become the initial values of the globals.
 */
final class ClassConstants {
    /** A store pushes the target, pushes the value, and sets the field. */
    private static final int STORE_INSTRUCTIONS = 3;

    /** The values of each filled global, by the index of the field. */
    private final Map<WasmGlobal, Map<Integer, WasmInstruction>> values = new LinkedHashMap<>();

    private ClassConstants() {}

    static void fold(WasmModule module) {
        ClassConstants constants = new ClassConstants();
        StartFunction.instructions(module).forEach(constants::visit);
        constants.values.forEach(ClassConstants::initialize);
        constants.inlineSingleUses(module);
    }

    private void visit(WasmInstruction instruction) {
        if (instruction instanceof WasmCall call && fillsRegularClass(call)) {
            foldCall(call);
        } else if (instruction instanceof WasmStructSet set
                && isConstant(set.getPrevious())
                && set.getPrevious().getPrevious() instanceof WasmGetGlobal target
                && values.containsKey(target.getGlobal())) {
            store(target, set, set.getPrevious());
            List.of(target, set.getPrevious(), set).forEach(WasmInstruction::delete);
        }
    }

    /** Returns whether a call fills the description or the virtual table of a class that is no array. */
    private boolean fillsRegularClass(WasmCall call) {
        return switch (call.getFunction().getName()) {
            case "teavm@fillRegularClass" -> true;
            case "teavm@objectVirtualTable" ->
                call.getPrevious() instanceof WasmGetGlobal type && values.containsKey(type.getGlobal());
            default -> false;
        };
    }

    /** The called function fills its first argument, and consists of stores alone. */
    private void foldCall(WasmCall call) {
        List<WasmInstruction> arguments = new ArrayList<>();
        while (arguments.size()
                < call.getFunction().getType().getParameterTypes().size()) {
            arguments.addFirst(call.getPrevious());
            call.getPrevious().delete();
        }
        call.delete();
        values.putIfAbsent(((WasmGetGlobal) arguments.getFirst()).getGlobal(), new HashMap<>());
        List<WasmInstruction> code = new ArrayList<>();
        for (WasmInstruction each : call.getFunction().getBody()) {
            code.add(
                    each instanceof WasmGetLocal get
                            ? arguments.get(get.getLocal().getIndex())
                            : each);
        }
        for (int i = 0; i < code.size(); i += STORE_INSTRUCTIONS) {
            store((WasmGetGlobal) code.get(i), (WasmStructSet) code.get(i + 2), code.get(i + 1));
        }
    }

    private void store(WasmGetGlobal target, WasmStructSet set, WasmInstruction value) {
        Map<Integer, WasmInstruction> fields = values.get(target.getGlobal());
        if (fields == null) {
            throw new IllegalStateException(
                    target.getGlobal().getName() + " is filled like a regular class, but is none");
        }
        // Constants cannot form a cycle, so a class does not point back to its virtual table. TeaVM only reads that
        // field in the classes of arrays, which the start function still fills.
        if (!(value instanceof WasmGetGlobal get && get.getGlobal().getName().endsWith("@vt"))) {
            fields.put(set.getFieldIndex(), copy(value));
        }
    }

    private static boolean isConstant(WasmInstruction value) {
        return value instanceof WasmInt32Constant
                || value instanceof WasmFunctionReference
                || (value instanceof WasmGetGlobal get && get.getGlobal().isImmutable());
    }

    private static WasmInstruction copy(WasmInstruction constant) {
        return switch (constant) {
            case WasmInt32Constant number -> new WasmInt32Constant(number.getValue());
            case WasmFunctionReference reference -> new WasmFunctionReference(reference.getFunction());
            case WasmGetGlobal get -> new WasmGetGlobal(get.getGlobal());
            default -> throw new IllegalStateException("A class is filled with " + constant + ", which is no constant");
        };
    }

    private static void initialize(WasmGlobal global, Map<Integer, WasmInstruction> fields) {
        WasmInstructionList code = global.getInitialValue();
        WasmStructure type = ((WasmStructNewDefault) code.getFirst()).getType();
        code.clear();
        for (WasmField field : type.getFields()) {
            code.add(Objects.requireNonNullElseGet(fields.get(field.getIndex()), () -> defaultValue(field)));
        }
        code.add(new WasmStructNew(type));
    }

    private static WasmInstruction defaultValue(WasmField field) {
        return field.getUnpackedType() instanceof WasmType.Reference reference
                ? new WasmNullConstant(reference)
                : new WasmInt32Constant(0);
    }

    /** A class that only its virtual table names needs no global. */
    private void inlineSingleUses(WasmModule module) {
        WasmUsageCounter counter = new WasmUsageCounter();
        counter.applyToModule(module);
        Set<WasmGlobal> inlined = new HashSet<>();
        for (WasmGlobal table : values.keySet()) {
            if (table.getInitialValue().getFirst() instanceof WasmGetGlobal type
                    && counter.usages(type.getGlobal()) == 1) {
                type.insertNext(type.getGlobal().getInitialValue());
                type.delete();
                inlined.add(type.getGlobal());
            }
        }
        module.globals.removeIf(inlined::contains);
    }
}
