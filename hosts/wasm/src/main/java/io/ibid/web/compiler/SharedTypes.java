package io.ibid.web.compiler;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.teavm.backend.wasm.model.WasmArray;
import org.teavm.backend.wasm.model.WasmBlockType;
import org.teavm.backend.wasm.model.WasmCompositeType;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmFunctionType;
import org.teavm.backend.wasm.model.WasmGlobal;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.WasmStorageType;
import org.teavm.backend.wasm.model.WasmStructure;
import org.teavm.backend.wasm.model.WasmType;
import org.teavm.backend.wasm.model.instruction.WasmArrayNewDefault;
import org.teavm.backend.wasm.model.instruction.WasmArrayNewFixed;
import org.teavm.backend.wasm.model.instruction.WasmBlock;
import org.teavm.backend.wasm.model.instruction.WasmCallReference;
import org.teavm.backend.wasm.model.instruction.WasmCast;
import org.teavm.backend.wasm.model.instruction.WasmCastBranch;
import org.teavm.backend.wasm.model.instruction.WasmConditional;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;
import org.teavm.backend.wasm.model.instruction.WasmNullConstant;
import org.teavm.backend.wasm.model.instruction.WasmStructGet;
import org.teavm.backend.wasm.model.instruction.WasmStructNew;
import org.teavm.backend.wasm.model.instruction.WasmStructNewDefault;
import org.teavm.backend.wasm.model.instruction.WasmStructSet;
import org.teavm.backend.wasm.model.instruction.WasmTest;
import org.teavm.backend.wasm.model.instruction.WasmTry;

/**
 * Shrinks the download. Java code cannot test for the type of a function, a virtual table or a lambda, so those of the
 * same shape share one type. The types that nothing names are removed. If this class overlooked a use, writing the
 * module would fail.
 */
final class SharedTypes {
    private record Layout(WasmStructure supertype, List<WasmStorageType> fields) {}

    private record Signature(
            List<WasmType> parameters, List<WasmType> results, List<WasmFunctionType> supertypes, boolean isFinal) {}

    private final Map<Layout, WasmStructure> layouts = new HashMap<>();
    private final Map<Signature, WasmFunctionType> signatures = new HashMap<>();
    private final Map<WasmCompositeType, WasmCompositeType> replacements = new HashMap<>();

    /** The types that remain, in the order of their first use, so that the signatures of a class are neighbours. */
    private final List<WasmCompositeType> kept = new ArrayList<>();

    private SharedTypes() {}

    static void apply(WasmModule module) {
        SharedTypes types = new SharedTypes();
        // An exception tag has no setter for its type, so functions with the same signature adopt the tag's type.
        module.tags.forEach(tag -> types.signatures.put(types.signature(tag.getType()), types.keep(tag.getType())));
        module.functions.stream()
                .sorted(Comparator.comparing(WasmFunction::getName))
                .forEach(types::replaceIn);
        for (WasmGlobal global : module.globals) {
            global.setType(types.shared(global.getType()));
            Code.forEach(global.getInitialValue(), types::replaceIn);
        }
        // The list grows, because a definition can name further types.
        for (int i = 0; i < types.kept.size(); i++) {
            types.replaceIn(types.kept.get(i));
        }
        module.types.clear();
        types.kept.forEach(module.types::add);
    }

    private void replaceIn(WasmFunction function) {
        function.setType(shared(function.getType()));
        function.getLocalVariables().forEach(local -> local.setType(shared(local.getType())));
        Code.forEach(function.getBody(), this::replaceIn);
    }

    private void replaceIn(WasmInstruction instruction) {
        switch (instruction) {
            case WasmBlock block -> block.setType(shared(block.getType()));
            case WasmConditional conditional -> conditional.setType(shared(conditional.getType()));
            case WasmTry attempt when attempt.getType() != null -> attempt.setType(shared(attempt.getType()));
            case WasmCallReference call -> call.setType(shared(call.getType()));
            case WasmCast cast -> cast.setTargetType(shared(cast.getTargetType()));
            case WasmCastBranch cast -> {
                cast.setSourceType(shared(cast.getSourceType()));
                cast.setTargetType(shared(cast.getTargetType()));
            }
            case WasmTest test -> test.setTestType(shared(test.getTestType()));
            case WasmNullConstant constant -> constant.setType(shared(constant.getType()));
            case WasmStructNew allocation -> allocation.setType(shared(allocation.getType()));
            case WasmStructNewDefault allocation -> allocation.setType(shared(allocation.getType()));
            case WasmStructGet get -> get.setType(shared(declarer(get.getType(), get.getFieldIndex())));
            case WasmStructSet set -> set.setType(shared(declarer(set.getType(), set.getFieldIndex())));
            case WasmArrayNewFixed allocation -> allocation.setType(shared(allocation.getType()));
            case WasmArrayNewDefault allocation -> allocation.setType(shared(allocation.getType()));
            default -> {}
        }
    }

    private void replaceIn(WasmCompositeType definition) {
        if (definition instanceof WasmStructure structure) {
            if (structure.getSupertype() != null) {
                structure.setSupertype(shared(structure.getSupertype()));
            }
            structure.getFields().forEach(field -> field.setType(shared(field.getType())));
        } else if (definition instanceof WasmArray array && shared(array.getElementType()) != array.getElementType()) {
            throw new IllegalStateException("The elements of " + array.getName() + " cannot change their type");
        }
    }

    /** Returns the highest supertype that has the field. A subtype cannot narrow the type of a mutable field. */
    private static WasmStructure declarer(WasmStructure type, int field) {
        WasmStructure supertype = type.getSupertype();
        boolean isInherited = supertype != null
                && field < supertype.getFields().size()
                && !supertype.getFields().get(field).isImmutable();
        return isInherited ? declarer(type.getSupertype(), field) : type;
    }

    private @Nullable WasmBlockType shared(@Nullable WasmBlockType type) {
        if (type instanceof WasmBlockType.Function function) {
            return shared(function.ref).asBlock();
        }
        return type instanceof WasmBlockType.Value value ? shared(value.type).asBlock() : null;
    }

    private WasmStorageType shared(WasmStorageType type) {
        return type instanceof WasmStorageType.Packed
                ? type
                : shared(type.asUnpackedType()).asStorage();
    }

    private WasmType shared(WasmType type) {
        return type instanceof WasmType.Reference reference ? shared(reference) : type;
    }

    private WasmType.Reference shared(WasmType.Reference type) {
        if (!(type instanceof WasmType.CompositeReference reference)) {
            return type;
        }
        WasmCompositeType definition = shared(reference.composite);
        return type.isNullable() ? definition.getReference() : definition.getNonNullReference();
    }

    // A type is only replaced by one of its own kind.
    @SuppressWarnings("unchecked")
    private <T extends WasmCompositeType> T shared(T type) {
        WasmCompositeType replacement = replacements.get(type);
        if (replacement == null) {
            replacement = switch (type) {
                case WasmFunctionType function -> signatures.computeIfAbsent(signature(function), this::keepSignature);
                case WasmStructure structure
                when isShareable(structure) -> layouts.computeIfAbsent(layout(structure), first -> keep(structure));
                default -> keep(type);
            };
            replacements.put(type, replacement);
        }
        return (T) replacement;
    }

    private static boolean isShareable(WasmStructure type) {
        return type.getSupertype() != null
                && (Captures.isLambda(type) || type.getName().startsWith("VT<"));
    }

    private Layout layout(WasmStructure type) {
        return new Layout(
                shared(type.getSupertype()),
                type.getFields().stream().map(field -> shared(field.getType())).toList());
    }

    private Signature signature(WasmFunctionType type) {
        return new Signature(
                type.getParameterTypes().stream().map(each -> shared(each)).toList(),
                type.getReturnTypes().stream().map(each -> shared(each)).toList(),
                type.getSupertypes().stream().map(each -> shared(each)).toList(),
                type.isFinal());
    }

    private WasmFunctionType keepSignature(Signature signature) {
        WasmFunctionType type = new WasmFunctionType(null, signature.results(), signature.parameters());
        type.getSupertypes().addAll(signature.supertypes());
        type.setFinal(signature.isFinal());
        return keep(type);
    }

    private <T extends WasmCompositeType> T keep(T type) {
        kept.add(type);
        return type;
    }
}
