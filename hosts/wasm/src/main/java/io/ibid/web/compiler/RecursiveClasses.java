package io.ibid.web.compiler;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.teavm.backend.wasm.model.WasmField;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.WasmStructure;
import org.teavm.backend.wasm.model.WasmType;

/**
 * Keeps {@code instanceof} and casts exact. Wasm compares types by their structure, and TeaVM separates only classes
 * whose fields have identical types. So {@code Chain(Chain next)} and {@code Rope(Rope next)} would be one type. Each class
 * that refers to itself gets a supertype without further fields, and TeaVM does separate those.
 */
final class RecursiveClasses {
    private RecursiveClasses() {}

    static void separate(WasmModule module) {
        List<WasmStructure> recursive = module.types.stream()
                .filter(WasmStructure.class::isInstance)
                .map(WasmStructure.class::cast)
                .filter(type -> type.isNominal() && type.getSupertype() != null && refersToItself(type))
                .toList();
        for (WasmStructure type : recursive) {
            WasmStructure marker = new WasmStructure(type.getName() + "$marker");
            marker.setNominal(true);
            marker.setSupertype(type.getSupertype());
            for (WasmField inherited : type.getSupertype().getFields()) {
                WasmField field = new WasmField(inherited.getType(), inherited.getName());
                field.setImmutable(inherited.isImmutable());
                marker.getFields().add(field);
            }
            module.types.add(marker);
            type.setSupertype(marker);
        }
    }

    /** Whether the fields and supertypes of classes lead from this class back to it. */
    private static boolean refersToItself(WasmStructure start) {
        Set<WasmStructure> reached = new HashSet<>();
        Deque<WasmStructure> open = new ArrayDeque<>(List.of(start));
        while (!open.isEmpty() && !reached.contains(start)) {
            WasmStructure type = open.remove();
            if (type.getSupertype() != null && reached.add(type.getSupertype())) {
                open.add(type.getSupertype());
            }
            for (WasmField field : type.getFields()) {
                if (field.getUnpackedType() instanceof WasmType.CompositeReference reference
                        && reference.composite instanceof WasmStructure target
                        && target.isNominal()
                        && reached.add(target)) {
                    open.add(target);
                }
            }
        }
        return reached.contains(start);
    }
}
