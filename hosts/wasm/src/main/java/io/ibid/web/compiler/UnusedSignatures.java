package io.ibid.web.compiler;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.teavm.backend.wasm.model.WasmArray;
import org.teavm.backend.wasm.model.WasmBlockType;
import org.teavm.backend.wasm.model.WasmCompositeType;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmFunctionType;
import org.teavm.backend.wasm.model.WasmGlobal;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.WasmStructure;
import org.teavm.backend.wasm.model.WasmType;
import org.teavm.backend.wasm.model.instruction.WasmBlock;
import org.teavm.backend.wasm.model.instruction.WasmCallReference;
import org.teavm.backend.wasm.model.instruction.WasmCast;
import org.teavm.backend.wasm.model.instruction.WasmConditional;
import org.teavm.backend.wasm.model.instruction.WasmDefaultInstructionVisitor;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;
import org.teavm.backend.wasm.model.instruction.WasmNullConstant;
import org.teavm.backend.wasm.model.instruction.WasmTry;

/**
 * Shrinks the download by removing the function types that nothing names. If this class overlooked a use, writing the
 * module would fail.
 */
final class UnusedSignatures extends WasmDefaultInstructionVisitor {
    private final Set<WasmCompositeType> used = new HashSet<>();

    private UnusedSignatures() {}

    static void remove(WasmModule module) {
        UnusedSignatures uses = new UnusedSignatures();
        module.types.stream()
                .filter(type -> !(type instanceof WasmFunctionType))
                .forEach(uses::markDefinition);
        module.tags.forEach(tag -> uses.markDefinition(tag.getType()));
        for (WasmGlobal global : module.globals) {
            uses.markValue(global.getType());
            uses.visitMany(global.getInitialValue());
        }
        for (WasmFunction function : module.functions) {
            uses.markDefinition(function.getType());
            function.getLocalVariables().forEach(local -> uses.markValue(local.getType()));
            uses.visitMany(function.getBody());
        }
        module.types.removeIf(type -> !uses.used.contains(type));
    }

    @Override
    public void visitDefault(WasmInstruction instruction) {
        switch (instruction) {
            case WasmBlock block -> markBlock(block.getType());
            case WasmConditional conditional -> markBlock(conditional.getType());
            case WasmTry attempt -> markValue(attempt.getType());
            case WasmCallReference call -> markDefinition(call.getType());
            case WasmCast cast -> markValue(cast.getTargetType());
            case WasmNullConstant constant -> markValue(constant.getType());
            default -> {}
        }
        super.visitDefault(instruction);
    }

    private void markBlock(@Nullable WasmBlockType type) {
        if (type instanceof WasmBlockType.Function function) {
            markDefinition(function.ref);
        } else if (type instanceof WasmBlockType.Value value) {
            markValue(value.type);
        }
    }

    private void markValue(@Nullable WasmType type) {
        if (type instanceof WasmType.CompositeReference reference && reference.composite instanceof WasmFunctionType) {
            markDefinition(reference.composite);
        }
    }

    private void markDefinition(WasmCompositeType type) {
        if (!used.add(type)) {
            return;
        }
        switch (type) {
            case WasmStructure structure -> structure.getFields().forEach(field -> markValue(field.getUnpackedType()));
            case WasmArray array -> markValue(array.getElementType().asUnpackedType());
            case WasmFunctionType function -> {
                function.getSupertypes().forEach(this::markDefinition);
                function.getParameterTypes().forEach(this::markValue);
                function.getReturnTypes().forEach(this::markValue);
            }
            default -> throw new IllegalStateException("The type " + type.getName() + " is of an unknown kind");
        }
    }
}
