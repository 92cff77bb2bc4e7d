using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace IbidSDK.Internal;

/// <summary>Finds the statements of one transaction whose exceptions are unobserved, in the sense of .NET.</summary>
/// <remarks>.NET reports such a task only once it is collected, so this class reads the flag on which that report depends.</remarks>
internal sealed class FailureWatch
{
    private const string Properties = "System.Threading.Tasks.Task+ContingentProperties";
    private const string Holder = "System.Threading.Tasks.TaskExceptionHolder";

    /// <summary>A continuation that observes a failure may still wait for its thread, so it gets this many pauses.</summary>
    private const int PausesMax = 100;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>The statements that are in flight or have failed, and some that have succeeded behind those.</summary>
    private readonly Queue<Task> statements = [];

    public void Track(Task statement)
    {
        lock (statements)
        {
            while (statements.TryPeek(out var oldest) && oldest.IsCompleted && !IsUnobserved(oldest))
            {
                _ = statements.Dequeue();
            }
            statements.Enqueue(statement);
        }
    }

    /// <summary>Waits for the statements in flight, and throws the first failure that no code has observed.</summary>
    public async Task RequireObservedAsync()
    {
        while (Next() is { } statement)
        {
            await Task.WhenAny(statement).ConfigureAwait(false); // Unlike an await of the task, this observes nothing.
            for (int pauses = 0; IsUnobserved(statement); pauses++)
            {
                await (pauses < PausesMax ? Task.Delay(Pause) : statement).ConfigureAwait(false);
            }
        }
    }

    private Task? Next()
    {
        lock (statements)
        {
            return statements.TryDequeue(out var next) ? next : null;
        }
    }

    /// <summary>On a runtime without these fields, every failure counts as observed, and only the log shows it.</summary>
    private static bool IsUnobserved(Task task) =>
        task.IsFaulted && Read(Read(Read(task, "m_contingentProperties"), "m_exceptionsHolder"), "m_isHandled") is false;

    [DynamicDependency("m_contingentProperties", typeof(Task))]
    [DynamicDependency("m_exceptionsHolder", Properties, "System.Private.CoreLib")]
    [DynamicDependency("m_isHandled", Holder, "System.Private.CoreLib")]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "The dynamic dependencies keep the fields.")]
    private static object? Read(object? owner, string field) =>
        owner?.GetType().GetField(field, BindingFlags.Instance | BindingFlags.NonPublic)?.GetValue(owner);
}
