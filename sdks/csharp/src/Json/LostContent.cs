using System.Collections.Concurrent;
using System.Collections.Specialized;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace IbidSDK.Internal;

/// <summary>Rejects an object of which the serializer would leave out a public member, or all content.</summary>
internal static class LostContent
{
    public static void Guard(JsonTypeInfo info)
    {
        if (info.Kind == JsonTypeInfoKind.Enumerable && typeof(NameValueCollection).IsAssignableFrom(info.Type))
        {
            info.OnSerializing = _ => throw new JsonException("A NameValueCollection would be stored without its values. Pass a dictionary");
        }
        else if (info.Kind == JsonTypeInfoKind.Object)
        {
            var accepted = new ConcurrentDictionary<Type, bool>();
            var ofApp = info.OnSerializing;
            info.OnSerializing = value =>
            {
                accepted.GetOrAdd(value.GetType(), Check, info);
                ofApp?.Invoke(value);
            };
        }
    }

    private static bool Check(Type actual, JsonTypeInfo declared)
    {
        var fields = FieldsOf(actual);
        var written = declared.Properties.Select(property => (property.AttributeProvider as MemberInfo)?.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        // The field behind a property Name is usually called <Name>k__BackingField or _name.
        var lost = fields.FindAll(field => !written.Contains(field.Name) && !written.Contains(field.Name.Split('>')[0].TrimStart('<', '_')));
        string? loss = null;
        if (actual != declared.Type && declared.PolymorphismOptions is null && lost.Any(field => !field.DeclaringType!.IsAssignableFrom(declared.Type)))
        {
            // A subclass that adds only private state, such as a proxy of an ORM, has no member that JSON could hold.
            if (declared.Properties.Count == 0 || AddsPublicMember(actual, declared.Type))
            {
                loss = $"the members that {declared.Type} lacks. Give that type the attribute JsonDerivedType, or mark them with JsonIgnore";
            }
        }
        if (loss is null && lost.Any(field => field.IsPublic))
        {
            loss = "its public fields. Set IncludeFields in DittoJson.Options, or mark them with JsonIgnore";
        }
        else if (actual == declared.Type && declared.Properties.Count == 0 && fields.Count > 0)
        {
            loss = "its content, which is not public. Add a converter for it to DittoJson.Options";
        }
        return loss is null ? true : throw new JsonException($"A {actual} would be stored without {loss}");
    }

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A member that trimming has removed has no content to lose.")]
    private static bool AddsPublicMember(Type actual, Type declared) =>
        actual.GetProperties(BindingFlags.Instance | BindingFlags.Public)
            .Where(property => property.GetMethod?.GetBaseDefinition().DeclaringType?.IsAssignableFrom(declared) == false)
            .Concat<MemberInfo>(actual.GetFields(BindingFlags.Instance | BindingFlags.Public).Where(field => !field.DeclaringType!.IsAssignableFrom(declared)))
            .Any(member => !member.IsDefined(typeof(JsonIgnoreAttribute)));

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A field that trimming has removed has no content to lose.")]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A field that trimming has removed has no content to lose.")]
    private static List<FieldInfo> FieldsOf(Type actual)
    {
        List<FieldInfo> fields = [];
        for (var type = actual; type is not null; type = type.BaseType)
        {
            fields.AddRange(type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly));
        }
        fields.RemoveAll(field => field.FieldType.IsSubclassOf(typeof(Delegate)) || field.IsDefined(typeof(JsonIgnoreAttribute)));
        return fields;
    }
}
