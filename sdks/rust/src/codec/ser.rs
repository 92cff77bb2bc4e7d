use std::collections::BTreeMap;

use minicbor::{Decoder, Encoder};
use serde::ser::{self, Serialize};

use super::{Error, json};

type Written = Result<(), Error>;

pub(super) struct Writer(pub Encoder<Vec<u8>>);

impl Writer {
    /// Begins the object with one field that stands for a variant with data.
    fn variant(&mut self, name: &str) -> Result<&mut Self, Error> {
        self.0.map(1)?.str(name)?;
        Ok(self)
    }

    // Lengths are indefinite, because serde does not always know them.
    fn array(&mut self, variant: Option<&'static str>) -> Result<Array<'_>, Error> {
        self.0.begin_array()?;
        Ok(Array { writer: self, variant, length: 0 })
    }

    fn object(&mut self, variant: Option<&'static str>) -> Result<Object<'_>, Error> {
        let start = self.position();
        self.0.begin_map()?;
        Ok(Object { writer: self, variant, start, key_start: start, has_private_field: false })
    }

    fn position(&self) -> usize {
        self.0.writer().len()
    }

    fn written_from(&self, position: usize) -> Decoder<'_> {
        Decoder::new(&self.0.writer()[position..])
    }
}

macro_rules! scalars {
    ($($method:ident($type:ty) => $write:ident,)*) => {$(
        fn $method(self, value: $type) -> Written {
            Ok(self.0.$write(value.into())?.ok()?)
        }
    )*};
}

macro_rules! wide_integers {
    ($($method:ident($type:ty),)*) => {$(
        fn $method(self, value: $type) -> Written {
            let too_wide = |_| Error::new(format_args!("{value} does not fit into a signed integer of 64 bits"));
            self.serialize_i64(value.try_into().map_err(too_wide)?)
        }
    )*};
}

impl<'a> ser::Serializer for &'a mut Writer {
    type Ok = ();
    type Error = Error;
    type SerializeSeq = Array<'a>;
    type SerializeTuple = Array<'a>;
    type SerializeTupleStruct = Array<'a>;
    type SerializeTupleVariant = Array<'a>;
    type SerializeMap = Object<'a>;
    type SerializeStruct = Object<'a>;
    type SerializeStructVariant = Object<'a>;

    scalars! {
        serialize_bool(bool) => bool,
        serialize_i8(i8) => i64,
        serialize_i16(i16) => i64,
        serialize_i32(i32) => i64,
        serialize_i64(i64) => i64,
        serialize_u8(u8) => i64,
        serialize_u16(u16) => i64,
        serialize_u32(u32) => i64,
        serialize_f32(f32) => f64,
        serialize_f64(f64) => f64,
        serialize_str(&str) => str,
        serialize_bytes(&[u8]) => bytes,
    }

    wide_integers! {
        serialize_u64(u64),
        serialize_i128(i128),
        serialize_u128(u128),
    }

    fn serialize_char(self, value: char) -> Written {
        self.serialize_str(value.encode_utf8(&mut [0; 4]))
    }

    fn serialize_unit(self) -> Written {
        Ok(self.0.null()?.ok()?)
    }

    fn serialize_none(self) -> Written {
        self.serialize_unit()
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Written {
        value.serialize(self)
    }

    fn serialize_unit_struct(self, _: &str) -> Written {
        self.serialize_unit()
    }

    fn serialize_unit_variant(self, _: &str, _: u32, variant: &str) -> Written {
        self.serialize_str(variant)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: &str, value: &T) -> Written {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(self, _: &str, _: u32, variant: &str, value: &T) -> Written {
        value.serialize(self.variant(variant)?).map_err(|error| error.in_field(variant))
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Array<'a>, Error> {
        self.array(None)
    }

    fn serialize_tuple(self, _: usize) -> Result<Array<'a>, Error> {
        self.array(None)
    }

    fn serialize_tuple_struct(self, _: &str, _: usize) -> Result<Array<'a>, Error> {
        self.array(None)
    }

    fn serialize_tuple_variant(self, _: &str, _: u32, variant: &'static str, _: usize) -> Result<Array<'a>, Error> {
        self.variant(variant)?.array(Some(variant))
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Object<'a>, Error> {
        self.object(None)
    }

    fn serialize_struct(self, name: &str, _: usize) -> Result<Object<'a>, Error> {
        if name == "SystemTime" {
            return Err(Error::new("a SystemTime would become an object that no query compares; use ibid::Timestamp"));
        }
        self.object(None)
    }

    fn serialize_struct_variant(self, _: &str, _: u32, variant: &'static str, _: usize) -> Result<Object<'a>, Error> {
        self.variant(variant)?.object(Some(variant))
    }
}

fn in_variant(error: Error, variant: Option<&str>) -> Error {
    variant.into_iter().fold(error, Error::in_field)
}

/// An array that is being written.
pub(super) struct Array<'a> {
    writer: &'a mut Writer,
    /// The variant of an enum whose data this is.
    variant: Option<&'static str>,
    length: usize,
}

macro_rules! arrays {
    ($($trait:ident::$method:ident,)*) => {$(
        impl ser::$trait for Array<'_> {
            type Ok = ();
            type Error = Error;

            fn $method<T: Serialize + ?Sized>(&mut self, value: &T) -> Written {
                value.serialize(&mut *self.writer).map_err(|error| in_variant(error.at_position(self.length), self.variant))?;
                self.length += 1;
                Ok(())
            }

            fn end(self) -> Written {
                Ok(self.writer.0.end()?.ok()?)
            }
        }
    )*};
}

arrays! {
    SerializeSeq::serialize_element,
    SerializeTuple::serialize_element,
    SerializeTupleStruct::serialize_field,
    SerializeTupleVariant::serialize_field,
}

/// An object that is being written.
pub(super) struct Object<'a> {
    writer: &'a mut Writer,
    /// The variant of an enum whose data this is.
    variant: Option<&'static str>,
    start: usize,
    /// Where the last key of a map begins, so that an error can name its field.
    key_start: usize,
    has_private_field: bool,
}

impl Object<'_> {
    fn finish(self) -> Written {
        self.writer.0.end()?;
        if self.has_private_field { self.replace_with_its_json() } else { Ok(()) }
    }

    /// A map has the private field too, if `serde_json` has parsed into the tree of another library.
    #[cold]
    fn replace_with_its_json(self) -> Written {
        let cbor = self.writer.0.writer_mut().split_off(self.start);
        let text = json::read_private(&mut Decoder::new(&cbor))
            .ok_or_else(|| Error::new("a RawValue or a Number of serde_json cannot be flattened or tagged"))?;
        json::Text::parse::<Error>(text)?.serialize(self.writer)
    }
}

macro_rules! structs {
    ($($trait:ident)*) => {$(
        impl ser::$trait for Object<'_> {
            type Ok = ();
            type Error = Error;

            fn serialize_field<T: Serialize + ?Sized>(&mut self, key: &'static str, value: &T) -> Written {
                self.has_private_field |= json::is_private(key);
                self.writer.0.str(key)?;
                value.serialize(&mut *self.writer).map_err(|error| in_variant(error.in_field(key), self.variant))
            }

            fn end(self) -> Written {
                self.finish()
            }
        }
    )*};
}

structs!(SerializeStruct SerializeStructVariant);

impl ser::SerializeMap for Object<'_> {
    type Ok = ();
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Written {
        self.key_start = self.writer.position();
        let written = key.serialize(&mut *self.writer);
        if let (Ok(()), Ok(text)) = (written, self.writer.written_from(self.key_start).str()) {
            self.has_private_field |= json::is_private(text);
            return Ok(());
        }
        self.writer.0.writer_mut().truncate(self.key_start);
        Ok(self.writer.0.str(&text_of_key(key)?)?.ok()?)
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Written {
        let written = value.serialize(&mut *self.writer);
        written.map_err(|error| error.in_field(self.writer.written_from(self.key_start).str().unwrap_or("?")))
    }

    fn end(self) -> Written {
        self.finish()
    }
}

/// Lets `serde_json` spell a key that is no string, such as a number, or reject it.
fn text_of_key(key: &(impl Serialize + ?Sized)) -> Result<String, Error> {
    let mut json = Vec::new();
    ser::Serializer::collect_map(&mut serde_json::Serializer::new(&mut json), [(key, ())]).map_err(Error::new)?;
    let map: BTreeMap<String, ()> = serde_json::from_slice(&json).map_err(Error::new)?;
    Ok(map.into_keys().next().expect("the map has one key"))
}
