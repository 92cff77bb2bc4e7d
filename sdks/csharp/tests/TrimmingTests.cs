using System.Reflection;
using System.Reflection.Emit;

namespace IbidSDK.Tests;

/// <summary>Finds the calls about which the trimmer warns, by the annotations of .NET's libraries. The trimmer itself is a download.</summary>
internal sealed class TrimmingTests : Fixture
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly Dictionary<short, OpCode> Codes =
        typeof(OpCodes).GetFields().Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => code.Value);

    private static readonly string[] Annotations =
        ["RequiresUnreferencedCodeAttribute", "RequiresDynamicCodeAttribute", "RequiresAssemblyFilesAttribute", "DynamicallyAccessedMembersAttribute"];

    public static void Only_calls_that_tolerate_trimming_use_reflection()
    {
        var calls =
            from type in typeof(Ditto).Assembly.GetTypes()
            from caller in type.GetMethods(Declared).Concat<MethodBase>(type.GetConstructors(Declared))
            from callee in CalleesOf(caller)
            where NeedsReflection(callee)
            select $"{type.Name}.{caller.Name} calls {callee.DeclaringType!.Name}.{callee.Name}";
        // Each of these callers has an UnconditionalSuppressMessage with the reason.
        string[] expected =
        [
            "FailureWatch.Read calls Type.GetField",
            "JsonMapping.DefaultResolver calls DefaultJsonTypeInfoResolver..ctor",
            "LostContent.AddsPublicMember calls Type.GetFields",
            "LostContent.AddsPublicMember calls Type.GetProperties",
            "LostContent.FieldsOf calls Type.GetFields",
            "NewtonsoftTokens.Get calls Type.GetProperty",
            "NewtonsoftTokens.Parse calls Type.GetMethod",
        ];
        Equal(string.Join('\n', expected), string.Join('\n', calls.Order(StringComparer.Ordinal)));
    }

    private static bool NeedsReflection(MethodBase method)
    {
        var type = method.DeclaringType!;
        Type[] typeParameters =
        [
            .. method is MethodInfo { IsGenericMethod: true } generic ? generic.GetGenericMethodDefinition().GetGenericArguments() : [],
            .. type.IsGenericType ? type.GetGenericTypeDefinition().GetGenericArguments() : [],
        ];
        ICustomAttributeProvider[] parts = [method, type, .. method.GetParameters(), .. typeParameters];
        return parts.SelectMany(part => part.GetCustomAttributes(inherit: false)).Any(attribute => Annotations.Contains(attribute.GetType().Name));
    }

    private static IEnumerable<MethodBase> CalleesOf(MethodBase method)
    {
        byte[] body = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (int at = 0; at < body.Length;)
        {
            var code = Codes[body[at] == 0xfe ? (short)(0xfe00 | body[at + 1]) : body[at]];
            at += code.Size;
            if (code.OperandType == OperandType.InlineMethod)
            {
                var ofMethod = method.IsGenericMethod ? method.GetGenericArguments() : null;
                yield return method.Module.ResolveMethod(BitConverter.ToInt32(body, at), method.DeclaringType!.GetGenericArguments(), ofMethod)!;
            }
            at += code.OperandType switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 + (4 * BitConverter.ToInt32(body, at)),
                _ => 4,
            };
        }
    }
}
