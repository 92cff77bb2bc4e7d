package ditto

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
	"time"
)

// timeLayout is the text of JavaScript's Date. Its fixed width makes the order of the texts that of the times.
const timeLayout = "2006-01-02T15:04:05.000Z"

func (e *valueEncoder) time(instant time.Time) error {
	instant = instant.UTC()
	switch {
	case instant.IsZero():
		return e.null()
	case instant.Year() < 0 || instant.Year() > 9999:
		return errors.New("the time is not in the years 0 to 9999")
	case instant.Nanosecond()%int(time.Millisecond) != 0:
		e.warnOnce("The time in the field %s is stored without its fraction of a millisecond")
	}
	return e.text(instant.Format(timeLayout))
}

// embeddedTimeOf returns the index of an embedded time.Time, if the struct's MarshalJSON is that of the time.
// Reflection cannot tell a promoted method from the app's own, so this tries it on a time that any other layout changes.
func embeddedTimeOf(t reflect.Type) (index []int) {
	field, ok := t.FieldByName("Time")
	if !ok || !field.Anonymous || withoutPointer(field.Type) != reflect.TypeFor[time.Time]() {
		return nil
	}
	sample, instant := reflect.New(t), time.Date(2001, 2, 3, 4, 5, 6, 123456789, time.FixedZone("", 60))
	target, ok := fieldToSet(sample, field.Index)
	if !ok {
		return nil
	} else if target.Kind() == reflect.Pointer {
		target.Set(reflect.ValueOf(&instant))
	} else {
		target.Set(reflect.ValueOf(instant))
	}
	defer func() { _ = recover() }() // a method that needs the other fields is the app's own
	if text, err := sample.Interface().(json.Marshaler).MarshalJSON(); err == nil && isJSONOf(instant, text) {
		return field.Index
	}
	return nil
}

func isJSONOf(instant time.Time, text []byte) bool {
	own, err := instant.MarshalJSON()
	return err == nil && bytes.Equal(own, text)
}
