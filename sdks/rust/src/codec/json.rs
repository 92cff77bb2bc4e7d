//! The types that hold JSON as text: `RawValue`, and `Number` under the feature `arbitrary_precision`, which Cargo
//! enables for all users of `serde_json` if one asks for it. Each serializes as an object with one private field.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};

use minicbor::Decoder;
use minicbor::data::Type;
use serde::{Deserialize, Serialize, Serializer, ser};
use serde_json::value::RawValue;

use crate::logger;
use crate::value::Value;

pub(crate) const NUMBER: &str = "$serde_json::private::Number";
pub(super) const RAW_VALUE: &str = "$serde_json::private::RawValue";

/// This only protects the stack. The engine's own limit is lower.
const MAX_DEPTH: usize = 128;

/// No float has more significant digits.
const MAX_DIGITS: usize = 767;

pub(super) fn is_private(field: &str) -> bool {
    field == NUMBER || field == RAW_VALUE
}

/// Reads an object that has only a private field, and returns its text. Any other value is left unread.
pub(super) fn read_private<'a>(decoder: &mut Decoder<'a>) -> Option<&'a str> {
    let mut probe = decoder.clone();
    let length = probe.map().ok().filter(|length| length.is_none_or(|length| length == 1))?;
    probe.str().ok().filter(|field| is_private(field))?;
    let text = probe.str().ok()?;
    if length.is_none() {
        probe.datatype().ok().filter(|next| *next == Type::Break)?;
        probe.set_position(probe.position() + 1);
    }
    *decoder = probe;
    Some(text)
}

/// Version 0.4.0 has stored the private objects themselves. They read as their values, which would hide that.
#[cold]
pub(super) fn warn_of_stored_private_field() {
    static HAS_WARNED: AtomicBool = AtomicBool::new(false);
    if !HAS_WARNED.swap(true, Ordering::Relaxed) {
        logger::warning(
            "A document has a field `$serde_json::private::…`, which Ibid 0.4.0 has stored in place of a number or of \
             raw JSON. Queries do not match that value until you save it again, or repair it as upgrading.md shows",
        );
    }
}

/// JSON, which serializes as the value that it describes.
pub(super) struct Text<'a> {
    json: &'a RawValue,
    depth: usize,
}

impl<'a> Text<'a> {
    pub fn parse<E: ser::Error>(json: &'a str) -> Result<Self, E> {
        Ok(Self { json: parse::<_, E>(json)?, depth: 0 })
    }
}

/// Each level is parsed on its own, because `serde_json` would round the numbers of a whole tree.
impl Serialize for Text<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.depth > MAX_DEPTH {
            return Err(ser::Error::custom("the JSON is nested too deeply"));
        }
        let (text, depth) = (self.json.get(), self.depth + 1);
        match text.bytes().next() {
            Some(b'{') => {
                let fields = parse::<BTreeMap<String, &RawValue>, S::Error>(text)?;
                serializer.collect_map(fields.into_iter().map(|(name, json)| (name, Text { json, depth })))
            }
            Some(b'[') => {
                let elements = parse::<Vec<&RawValue>, S::Error>(text)?;
                serializer.collect_seq(elements.into_iter().map(|json| Text { json, depth }))
            }
            Some(b'"') => parse::<String, S::Error>(text)?.serialize(serializer),
            Some(b't' | b'f' | b'n') => parse::<Option<bool>, S::Error>(text)?.serialize(serializer),
            _ => number(text).map_err(ser::Error::custom)?.serialize(serializer),
        }
    }
}

fn parse<'a, T: Deserialize<'a>, E: ser::Error>(json: &'a str) -> Result<T, E> {
    serde_json::from_str(json).map_err(E::custom)
}

/// Returns the integer or the float that has exactly the digits of a number in JSON.
pub(crate) fn number(text: &str) -> Result<Value, String> {
    if !text.contains(['.', 'e', 'E']) && text != "-0" {
        let too_wide = |_| format!("{text} does not fit into a signed integer of 64 bits");
        return text.parse().map(Value::Integer).map_err(too_wide);
    }
    let digits = significant_digits(text);
    // Most writers print the fewest digits that identify a float, and others a fixed number of them.
    let is_exact = |float: &f64| {
        significant_digits(&format!("{float:e}")) == digits
            || (1..=MAX_DIGITS).contains(&digits.len())
                && significant_digits(&format!("{float:.*e}", digits.len() - 1)) == digits
    };
    let float = text.parse().ok().filter(is_exact);
    float.map(Value::Float).ok_or_else(|| format!("{text} does not fit into a float of 64 bits; store it as a string"))
}

fn significant_digits(number: &str) -> String {
    let mantissa = number.chars().take_while(|letter| !matches!(letter, 'e' | 'E'));
    mantissa.filter(char::is_ascii_digit).collect::<String>().trim_matches('0').to_owned()
}
