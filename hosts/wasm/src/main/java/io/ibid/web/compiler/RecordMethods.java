package io.ibid.web.compiler;

import org.teavm.classlib.impl.record.ObjectMethodsSubstitutor;
import org.teavm.dependency.DynamicCallSite;
import org.teavm.model.Instruction;
import org.teavm.model.MethodReference;
import org.teavm.model.emit.ProgramEmitter;
import org.teavm.model.emit.ValueEmitter;
import org.teavm.model.instructions.BinaryInstruction;
import org.teavm.model.instructions.IntegerConstantInstruction;
import org.teavm.model.instructions.NumericOperandType;

/**
 * Corrects the methods that TeaVM generates for records. Its {@code equals} takes 0.0 for -0.0, and no NaN for itself.
 */
final class RecordMethods extends ObjectMethodsSubstitutor {
    static final MethodReference BOOTSTRAP = MethodReference.parse(
            "java.lang.runtime.ObjectMethods.bootstrap(Ljava/lang/invoke/MethodHandles$Lookup;"
                    + "Ljava/lang/String;Ljava/lang/invoke/TypeDescriptor;Ljava/lang/Class;Ljava/lang/String;[Ljava/lang/invoke/MethodHandle;)Ljava/lang/Object;");

    @Override
    public ValueEmitter substitute(DynamicCallSite site, ProgramEmitter body) {
        ValueEmitter result = super.substitute(site, body);
        String method = site.getCalledMethod().getName();
        for (Instruction instruction : Instructions.of(body.getProgram())) {
            switch (instruction) {
                case BinaryInstruction comparison
                when comparison.getOperandType() == NumericOperandType.DOUBLE ->
                    callCompare(comparison, Double.class, double.class);
                case BinaryInstruction comparison
                when comparison.getOperandType() == NumericOperandType.FLOAT ->
                    callCompare(comparison, Float.class, float.class);
                // The JDK starts a hash from 0.
                case IntegerConstantInstruction start
                when method.equals("hashCode") && start.getConstant() == 1 -> start.setConstant(0);
                default -> {}
            }
        }
        return result;
    }

    private static void callCompare(BinaryInstruction comparison, Class<?> box, Class<?> type) {
        MethodReference compare = new MethodReference(box, "compare", type, type, int.class);
        comparison.replace(Instructions.staticCall(
                compare, comparison.getReceiver(), comparison.getFirstOperand(), comparison.getSecondOperand()));
    }
}
