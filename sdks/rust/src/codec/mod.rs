//! Connects serde to the CBOR of `minicbor`.
//!
//! Apps in other languages read the same documents, so types must map as they do with `serde_json`: a UUID is a
//! string, `()` is null, and an `f64` field accepts an integer. The serde adapters of the CBOR crates each differ from
//! that, and pass on integers that the database would round.

mod de;
pub(crate) mod json;
mod ser;

use std::convert::Infallible;
use std::fmt::{self, Display};

use serde::{Deserialize, Serialize, Serializer};

pub(crate) fn encode(value: &(impl Serialize + ?Sized)) -> Result<Vec<u8>, Error> {
    let mut writer = ser::Writer(minicbor::Encoder::new(Vec::new()));
    value.serialize(&mut writer)?;
    Ok(writer.0.into_writer())
}

pub(crate) fn decode<'a, T: Deserialize<'a>>(cbor: &'a [u8]) -> Result<T, Error> {
    T::deserialize(&mut de::Reader::new(cbor))
}

/// Reads a type of the app. For a flattened struct or a tagged enum, serde reads values before it knows their types,
/// and then rejects a whole float for an integer. So a second attempt has integers in place of all whole floats.
pub(crate) fn decode_for_app<'a, T: Deserialize<'a>>(cbor: &'a [u8]) -> Result<T, Error> {
    decode(cbor).or_else(|_| T::deserialize(&mut de::Reader::preferring_integers(cbor)))
}

/// The arguments of a call: a map that is encoded field by field, and keeps the first error.
pub(crate) struct Fields(Result<ser::Writer, Error>);

impl Fields {
    pub fn new() -> Self {
        let mut encoder = minicbor::Encoder::new(Vec::with_capacity(128));
        let begun = encoder.begin_map().map(drop);
        Self(begun.map(|()| ser::Writer(encoder)).map_err(Error::from))
    }

    pub fn with(self, name: &str, value: impl Serialize) -> Self {
        Self(self.0.and_then(|mut writer| {
            writer.0.str(name)?;
            value.serialize(&mut writer).map_err(|error| error.in_field(name))?;
            Ok(writer)
        }))
    }

    pub fn finish(self) -> Result<Vec<u8>, Error> {
        let mut encoder = self.0?.0;
        encoder.end()?;
        Ok(encoder.into_writer())
    }
}

/// A byte string, which serde would otherwise write as an array of numbers.
#[derive(Clone, Copy)]
pub(crate) struct Bytes<'a>(pub &'a [u8]);

impl Serialize for Bytes<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(self.0)
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Error {
    message: String,
    /// The fields and positions that lead to the value, such as `cars[1].miles`.
    path: Option<String>,
}

impl Error {
    fn new(message: impl Display) -> Self {
        Self { message: message.to_string(), path: None }
    }

    pub fn is_in_field(&self, field: &str) -> bool {
        self.path.as_ref().is_some_and(|path| path.split(['.', '[']).next() == Some(field))
    }

    fn in_field(self, field: &str) -> Self {
        let path = match self.path {
            None => field.to_owned(),
            Some(inner) if inner.starts_with('[') => format!("{field}{inner}"),
            Some(inner) => format!("{field}.{inner}"),
        };
        Self { message: self.message, path: Some(path) }
    }

    fn at_position(self, position: usize) -> Self {
        self.in_field(&format!("[{position}]"))
    }
}

impl Display for Error {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.path {
            Some(path) => write!(formatter, "in the field `{path}`, {}", self.message),
            None => formatter.write_str(&self.message),
        }
    }
}

impl std::error::Error for Error {}

impl serde::ser::Error for Error {
    fn custom<T: Display>(message: T) -> Self {
        Self::new(message)
    }
}

impl serde::de::Error for Error {
    fn custom<T: Display>(message: T) -> Self {
        Self::new(message)
    }
}

impl From<minicbor::decode::Error> for Error {
    fn from(cause: minicbor::decode::Error) -> Self {
        Self::new(cause)
    }
}

impl From<minicbor::encode::Error<Infallible>> for Error {
    fn from(cause: minicbor::encode::Error<Infallible>) -> Self {
        Self::new(cause)
    }
}
