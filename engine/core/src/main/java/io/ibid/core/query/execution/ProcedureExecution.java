package io.ibid.core.query.execution;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.ComputedRow;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.query.preparation.Program;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.stream.IntStream;

/** Runs EXECUTE FUNCTION: checks the function's arguments, and calls one of the {@link Procedures}. */
public final class ProcedureExecution {
    private static final String METADATA = "metadata";

    private ProcedureExecution() {}

    public static Result run(String text, Program.RequestSupportBundle call, Scope scope, Procedures procedures) {
        Compiled options = call.options();
        Value given = options == null ? Value.Struct.EMPTY : options.evaluate(scope);
        Value.Struct row =
                QueryException.placed(text, call.at(), () -> procedures.requestSupportBundle(metadata(given)));
        return new FinishedResult(
                StatementKind.EXECUTE_FUNCTION, List.of(new ComputedRow(row)), List.of(), scope.warnings());
    }

    private static Value.Struct metadata(Value options) {
        if (options.equals(Value.Struct.EMPTY)) {
            return Value.Struct.EMPTY;
        }
        if (options instanceof Value.Struct fields
                && fields.size() == 1
                && fields.get(METADATA) instanceof Value.Struct metadata
                && IntStream.range(0, metadata.size()).allMatch(i -> metadata.value(i) instanceof Value.Text)) {
            return metadata;
        }
        throw new IbidException(
                ErrorCode.QUERY_EVALUATION,
                Program.RequestSupportBundle.NAME
                        + " takes no argument, or {\"metadata\": {...}} in which every value is a string");
    }
}
