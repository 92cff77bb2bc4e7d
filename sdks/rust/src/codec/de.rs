use minicbor::Decoder;
use minicbor::data::Type;
use serde::de::value::{BorrowedStrDeserializer, MapAccessDeserializer, MapDeserializer, SeqDeserializer};
use serde::de::{self, DeserializeSeed, Visitor};

use super::{Error, json};
use crate::value::Value;

/// Reads what the engine and this crate write, so the depth needs no further bound.
pub(super) struct Reader<'de> {
    decoder: Decoder<'de>,
    /// Whether a visitor that accepts any type gets a whole float as an integer.
    prefers_integers: bool,
}

impl<'de> Reader<'de> {
    pub fn new(cbor: &'de [u8]) -> Self {
        Self { decoder: Decoder::new(cbor), prefers_integers: false }
    }

    pub fn preferring_integers(cbor: &'de [u8]) -> Self {
        Self { prefers_integers: true, ..Self::new(cbor) }
    }

    /// Visits a number of a known type, and passes a float to `visit_float`.
    fn number<V: Visitor<'de>>(
        &mut self,
        visitor: V,
        visit_float: impl FnOnce(V, f64) -> Result<V::Value, Error>,
    ) -> Result<V::Value, Error> {
        match self.decoder.datatype()? {
            Type::F16 | Type::F32 | Type::F64 => visit_float(visitor, self.decoder.f64()?),
            Type::Map | Type::MapIndef => match self.private_text() {
                Some(text) => match (text.parse(), text.parse(), text.parse()) {
                    (Ok(signed), _, _) => visitor.visit_i64(signed),
                    (_, Ok(unsigned), _) => visitor.visit_u64(unsigned),
                    (_, _, Ok(float)) if text.contains(['.', 'e', 'E']) => visit_float(visitor, float),
                    _ => visitor.visit_borrowed_str(text),
                },
                None => de::Deserializer::deserialize_any(self, visitor),
            },
            _ => de::Deserializer::deserialize_any(self, visitor),
        }
    }

    /// Reads the JSON of a private object that version 0.4.0 has stored, if one follows.
    fn private_text(&mut self) -> Option<&'de str> {
        json::read_private(&mut self.decoder).inspect(|_| json::warn_of_stored_private_field())
    }

    /// Reads any value as JSON.
    fn json_text(&mut self) -> Result<String, Error> {
        match self.private_text() {
            Some(text) => Ok(text.to_owned()),
            None => serde_json::to_string(&<Value as de::Deserialize>::deserialize(self)?).map_err(Error::new),
        }
    }

    /// Visits the entries of the array or object whose head was just read, and requires that all of them are used.
    fn entries<T>(
        &mut self,
        length: Option<u64>,
        visit: impl FnOnce(&mut Entries<'_, 'de>) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let mut entries = Entries { reader: self, left: length, key: "", position: 0 };
        let value = visit(&mut entries)?;
        if entries.advance()? { Err(Error::new("the value has more entries than its type")) } else { Ok(value) }
    }
}

/// Visits a whole float as an integer, whose range the visitor checks. It rejects any other float itself.
fn visit_as_integer<'de, V: Visitor<'de>>(visitor: V, float: f64) -> Result<V::Value, Error> {
    // Each maximum rounds up to a power of two, which the ranges exclude.
    if float.fract() != 0.0 || !(i128::MIN as f64..u128::MAX as f64).contains(&float) {
        visitor.visit_f64(float)
    } else if fits_i64(float) {
        visitor.visit_i64(float as i64)
    } else if float < 0.0 {
        visitor.visit_i128(float as i128)
    } else if float < u64::MAX as f64 {
        visitor.visit_u64(float as u64)
    } else {
        visitor.visit_u128(float as u128)
    }
}

fn fits_i64(float: f64) -> bool {
    (i64::MIN as f64..i64::MAX as f64).contains(&float)
}

macro_rules! numbers {
    ($visit_float:path: $($method:ident)*) => {$(
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
            self.number(visitor, $visit_float)
        }
    )*};
}

impl<'de> de::Deserializer<'de> for &mut Reader<'de> {
    type Error = Error;

    numbers!(visit_as_integer: deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64 deserialize_i128);
    numbers!(visit_as_integer: deserialize_u8 deserialize_u16 deserialize_u32 deserialize_u64 deserialize_u128);
    numbers!(Visitor::visit_f64: deserialize_f32 deserialize_f64);

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.decoder.datatype()? {
            Type::String => visitor.visit_borrowed_str(self.decoder.str()?),
            Type::U8 | Type::U16 | Type::U32 | Type::U64 => visitor.visit_u64(self.decoder.u64()?),
            Type::I8 | Type::I16 | Type::I32 | Type::I64 | Type::Int => visitor.visit_i64(self.decoder.i64()?),
            Type::F16 | Type::F32 | Type::F64 => match self.decoder.f64()? {
                float if self.prefers_integers && fits_i64(float) => visit_as_integer(visitor, float),
                float => visitor.visit_f64(float),
            },
            Type::Bool => visitor.visit_bool(self.decoder.bool()?),
            Type::Bytes => visitor.visit_borrowed_bytes(self.decoder.bytes()?),
            Type::Null => {
                self.decoder.null()?;
                visitor.visit_unit()
            }
            Type::Array | Type::ArrayIndef => {
                let length = self.decoder.array()?;
                self.entries(length, |entries| visitor.visit_seq(entries))
            }
            Type::Map | Type::MapIndef => {
                let length = self.decoder.map()?;
                self.entries(length, |entries| visitor.visit_map(entries))
            }
            other => Err(Error::new(format_args!("the CBOR type {other} is not supported"))),
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        if self.decoder.datatype()? == Type::Null {
            self.decoder.null()?;
            visitor.visit_none()
        } else {
            visitor.visit_some(self)
        }
    }

    /// A `Vec<u8>` asks for a sequence, and should also read the bytes that another language has written.
    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.decoder.datatype()? {
            Type::Bytes => SeqDeserializer::new(self.decoder.bytes()?.iter().copied()).deserialize_any(visitor),
            _ => self.deserialize_any(visitor),
        }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, name: &str, visitor: V) -> Result<V::Value, Error> {
        if name == json::RAW_VALUE {
            return visitor.visit_map(MapDeserializer::new([(name, self.json_text()?)].into_iter()));
        }
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_enum<V: Visitor<'de>>(self, _: &str, _: &[&str], visitor: V) -> Result<V::Value, Error> {
        match self.decoder.datatype()? {
            Type::String => visitor.visit_enum(BorrowedStrDeserializer::new(self.decoder.str()?)),
            Type::Map | Type::MapIndef => {
                let length = self.decoder.map()?;
                self.entries(length, |entries| visitor.visit_enum(MapAccessDeserializer::new(entries)))
            }
            _ => self.deserialize_any(visitor),
        }
    }

    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.decoder.skip()?;
        visitor.visit_unit()
    }

    serde::forward_to_deserialize_any! {
        bool char str string bytes byte_buf unit unit_struct tuple tuple_struct map struct identifier
    }
}

struct Entries<'a, 'de> {
    reader: &'a mut Reader<'de>,
    /// None until the break that ends an indefinite length.
    left: Option<u64>,
    key: &'de str,
    /// The position of the next element of an array.
    position: usize,
}

impl Entries<'_, '_> {
    /// Returns whether another entry follows, and counts it.
    fn advance(&mut self) -> Result<bool, Error> {
        let decoder = &mut self.reader.decoder;
        match self.left {
            Some(0) => return Ok(false),
            Some(left) => self.left = Some(left - 1),
            None if decoder.datatype()? == Type::Break => {
                decoder.set_position(decoder.position() + 1);
                self.left = Some(0);
                return Ok(false);
            }
            None => {}
        }
        Ok(true)
    }
}

impl<'de> de::SeqAccess<'de> for Entries<'_, 'de> {
    type Error = Error;

    fn next_element_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        if !self.advance()? {
            return Ok(None);
        }
        let element = seed.deserialize(&mut *self.reader).map_err(|error| error.at_position(self.position))?;
        self.position += 1;
        Ok(Some(element))
    }

    fn size_hint(&self) -> Option<usize> {
        self.left?.try_into().ok()
    }
}

impl<'de> de::MapAccess<'de> for Entries<'_, 'de> {
    type Error = Error;

    fn next_key_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        if !self.advance()? {
            return Ok(None);
        }
        self.key = self.reader.decoder.str()?;
        if json::is_private(self.key) {
            json::warn_of_stored_private_field();
        }
        seed.deserialize(Key(self.key)).map(Some)
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, Error> {
        seed.deserialize(&mut *self.reader).map_err(|error| error.in_field(self.key))
    }
}

/// The name of a field, which a map may also read as a number, a boolean, a newtype or an enum.
struct Key<'de>(&'de str);

impl Key<'_> {
    /// JSON has no `+1` and no `01`. Each would replace the entry of `1`.
    fn parse<T: std::str::FromStr>(&self) -> Option<T> {
        self.0.parse().ok().filter(|_| serde_json::from_str::<de::IgnoredAny>(self.0).is_ok())
    }
}

macro_rules! parsed_keys {
    ($($method:ident => $visit:ident,)*) => {$(
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
            match self.parse() {
                Some(value) => visitor.$visit(value),
                None => self.deserialize_any(visitor),
            }
        }
    )*};
}

impl<'de> de::Deserializer<'de> for Key<'de> {
    type Error = Error;

    parsed_keys! {
        deserialize_bool => visit_bool,
        deserialize_i8 => visit_i8,
        deserialize_i16 => visit_i16,
        deserialize_i32 => visit_i32,
        deserialize_i64 => visit_i64,
        deserialize_i128 => visit_i128,
        deserialize_u8 => visit_u8,
        deserialize_u16 => visit_u16,
        deserialize_u32 => visit_u32,
        deserialize_u64 => visit_u64,
        deserialize_u128 => visit_u128,
        deserialize_f32 => visit_f32,
        deserialize_f64 => visit_f64,
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_some(self)
    }

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_borrowed_str(self.0)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &str, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_enum<V: Visitor<'de>>(self, _: &str, _: &[&str], visitor: V) -> Result<V::Value, Error> {
        visitor.visit_enum(BorrowedStrDeserializer::new(self.0))
    }

    serde::forward_to_deserialize_any! {
        char str string bytes byte_buf unit unit_struct seq tuple tuple_struct map struct identifier ignored_any
    }
}
