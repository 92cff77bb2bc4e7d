package main

import (
	"encoding/hex"
	"fmt"
	"math"
	"math/big"
	"strconv"
	"time"

	"ibid/ditto"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func nullIfEmpty(text string) any {
	if text == "" {
		return nil
	}
	return text
}

// mapChildren converts the elements of an array or the fields of an object, and returns any other value as it is.
func mapChildren(value any, convert func(any) any) any {
	switch value := value.(type) {
	case []any:
		converted := []any{}
		for _, element := range value {
			converted = append(converted, convert(element))
		}
		return converted
	case object:
		converted := object{}
		for name, field := range value {
			converted[name] = convert(field)
		}
		return converted
	}
	return value
}

func fromNotation(value any) any {
	fields, _ := value.(object)
	if digits, ok := fields["$int"].(string); ok {
		return must(strconv.ParseInt(digits, 10, 64))
	}
	if bits, ok := fields["$float"].(string); ok {
		return math.Float64frombits(must(strconv.ParseUint(bits, 16, 64)))
	}
	if digits, ok := fields["$bytes"].(string); ok {
		return must(hex.DecodeString(digits))
	}
	if digits, ok := fields["$float32"].(string); ok {
		return float32(must(strconv.ParseFloat(digits, 32)))
	}
	if digits, ok := fields["$wide"].(string); ok {
		number, _ := new(big.Int).SetString(digits, 10)
		return number
	}
	if micros, ok := fields["$instant"].(string); ok {
		return time.UnixMicro(must(strconv.ParseInt(micros, 10, 64))).In(time.FixedZone("Tokyo", 9*60*60))
	}
	if id, ok := fields["$attachment"].(float64); ok {
		return lookUp[*ditto.Attachment](&created, int(id))
	}
	return mapChildren(value, fromNotation)
}

func toNotation(value any) any {
	switch value := value.(type) {
	case int64:
		return object{"$int": strconv.FormatInt(value, 10)}
	case float64:
		return object{"$float": fmt.Sprintf("%016x", math.Float64bits(value))}
	case []byte:
		return object{"$bytes": hex.EncodeToString(value)}
	}
	return mapChildren(value, toNotation)
}

func rowsOf(result *ditto.QueryResult) []any {
	rows := []any{}
	for _, item := range result.Items() {
		rows = append(rows, toNotation(item.Value()))
	}
	return rows
}

func describeResult(result *ditto.QueryResult, err error) (any, error) {
	if err != nil {
		return nil, err
	}
	texts := []string{}
	for _, item := range result.Items() {
		texts = append(texts, item.JSONString())
	}
	description := object{"rows": rowsOf(result), "json": texts, "ids": toNotation(result.MutatedDocumentIDs()), "commit": nil}
	if id, ok := result.CommitID(); ok {
		description["commit"] = id
	}
	return description, nil
}
