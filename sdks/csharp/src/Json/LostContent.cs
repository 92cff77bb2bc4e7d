using System.Collections.Concurrent;
using System.Collections.Specialized;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace IbidSDK.Internal;

/// <summary>Rejects an object of which the serializer would write none of the content, and warns of one of which it leaves out a part.</summary>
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
        bool isEmpty = declared.Properties.Count == 0;
        if (actual != declared.Type && declared.PolymorphismOptions is null && lost.Any(field => !field.DeclaringType!.IsAssignableFrom(declared.Type)))
        {
            Report(isEmpty, $"the members that {declared.Type} lacks. Give that type the attribute JsonDerivedType");
        }
        else if (lost.Any(field => field.IsPublic))
        {
            // Properties that are only computed, such as IsIdentity of a Quaternion, are no content.
            bool hasOnlyFields = lost.Count(field => field.IsPublic) == fields.Count && declared.Properties.All(property => property.Set is null);
            Report(isEmpty || hasOnlyFields, "its public fields. Set IncludeFields in DittoJson.Options, or mark them with JsonIgnore");
        }
        else if (actual == declared.Type && isEmpty && fields.Count > 0)
        {
            Report(isTotal: true, "its content, which is not public. Add a converter for it to DittoJson.Options");
        }
        return true;

        void Report(bool isTotal, string loss)
        {
            if (isTotal)
            {
                throw new JsonException($"A {actual} would be stored without {loss}");
            }
            Warnings.LogOnce($"A {actual} is stored without {loss}");
        }
    }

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
