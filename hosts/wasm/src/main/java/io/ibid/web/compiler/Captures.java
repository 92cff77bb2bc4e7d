package io.ibid.web.compiler;

import java.util.HashMap;
import java.util.Map;
import org.teavm.backend.wasm.model.WasmCompositeType;
import org.teavm.backend.wasm.model.WasmField;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.WasmStructure;
import org.teavm.backend.wasm.model.WasmType;
import org.teavm.backend.wasm.model.instruction.WasmCast;
import org.teavm.backend.wasm.model.instruction.WasmStructGet;

/**
 * Shrinks the download. A lambda keeps each object that it captures as an {@code Object}, and casts it when it reads it.
 * Thousands of lambdas then have the same fields, so {@link SharedTypes} gives them one type.
 */
final class Captures {
    private Captures() {}

    static void erase(WasmModule module) {
        Map<WasmField, WasmType.Reference> declared = new HashMap<>();
        for (WasmCompositeType type : module.types) {
            if (type instanceof WasmStructure lambda && isLambda(lambda)) {
                eraseFields(lambda, declared);
            }
        }
        for (WasmFunction function : module.functions) {
            Code.forEach(function.getBody(), instruction -> {
                if (instruction instanceof WasmStructGet get) {
                    WasmType.Reference type =
                            declared.get(get.getType().getFields().get(get.getFieldIndex()));
                    if (type != null) {
                        get.insertNext(new WasmCast(type));
                    }
                }
            });
        }
    }

    static boolean isLambda(WasmStructure type) {
        return type.isNominal() && type.getName().contains("$lambda$_");
    }

    private static void eraseFields(WasmStructure lambda, Map<WasmField, WasmType.Reference> declared) {
        WasmStructure object = lambda.getSupertype();
        for (WasmField field : lambda.getFields()) {
            if (field.getUnpackedType() instanceof WasmType.CompositeReference reference
                    && reference.composite instanceof WasmStructure captured
                    && captured != object
                    && object.isSupertypeOf(captured)) {
                declared.put(field, reference);
                field.setType(object.getReference().asStorage());
            }
        }
    }
}
