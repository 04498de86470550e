//! Reads JSON (RFC 8259).

use std::mem::{replace, take};
use std::ops::Range;

use serde_json::{Map, Number, Value};

use crate::scenario::Errors;
use crate::scenario::error::Place;
use crate::scenario::json::position::Position;

/// The deepest nesting. Reading is recursive, so it must end before the stack does.
const MAX_DEPTH: usize = 127;

/// A part of the text, or what is wrong at the place where reading stopped.
type Read<T> = Result<T, &'static str>;

const BYTE_ORDER_MARK: char = '\u{feff}';

const ENDS: &str = "the text ends too early";

/// Reads one text.
pub(super) struct Reader<'a> {
    text: &'a str,
    /// How many bytes have been read.
    at: usize,
    depth: usize,
    /// Keys given twice. They do not end the reading.
    pub(super) errors: Errors,
    /// The positions read so far in the innermost open list or object, at the end of everything.
    pub(super) position: Position,
}

impl<'a> Reader<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        // Some editors put a byte order mark in front.
        let at = if text.starts_with(BYTE_ORDER_MARK) { BYTE_ORDER_MARK.len_utf8() } else { 0 };
        Self { text, at, depth: 0, errors: Errors::default(), position: Position::default() }
    }

    /// Reads the whole text.
    pub(super) fn whole(&mut self) -> Read<Value> {
        let value = self.value(&Place::Root)?;
        match self.next() {
            None => Ok(value),
            Some(_) => Err("trailing characters"),
        }
    }

    /// Returns the range of the character where reading stopped, empty at the end of the text.
    pub(super) fn stopped_at(&self) -> Range<usize> {
        let length = self.text[self.at..].chars().next().map_or(0, char::len_utf8);
        self.at..self.at + length
    }

    /// Returns the line and column where reading stopped, counted from 1.
    pub(super) fn line_and_column(&self) -> String {
        let (read, rest) = self.text.split_at(self.at);
        let read = read.trim_start_matches(BYTE_ORDER_MARK);
        let line = read.rsplit('\n').next().unwrap_or_default();
        let column = (line.chars().count() + usize::from(!rest.is_empty())).max(1);
        format!("line {}, column {column}", read.matches('\n').count() + 1)
    }

    /// Returns the next byte.
    fn peek(&self) -> Option<u8> {
        self.text.as_bytes().get(self.at).copied()
    }

    /// Skips white space and returns the next byte.
    fn next(&mut self) -> Option<u8> {
        while let Some(b' ' | b'\t' | b'\r' | b'\n') = self.peek() {
            self.at += 1;
        }
        self.peek()
    }

    /// Skips the next byte if it is `byte`.
    fn takes(&mut self, byte: u8) -> bool {
        let comes = self.peek() == Some(byte);
        self.at += usize::from(comes);
        comes
    }

    /// Reads a value and remembers where it stands.
    fn value(&mut self, place: &Place<'_>) -> Read<Value> {
        self.next();
        let start = self.at;
        let around = take(&mut self.position);
        let value = self.value_itself(place)?;
        let mut position = replace(&mut self.position, around);
        position.range = start..self.at;
        match place {
            Place::Root => self.position = position,
            _ => drop(self.position.inner.insert(place.last_part(), position)),
        }
        Ok(value)
    }

    fn value_itself(&mut self, place: &Place<'_>) -> Read<Value> {
        match self.peek().ok_or(ENDS)? {
            b'{' => self.nested(place, Self::object),
            b'[' => self.nested(place, Self::list),
            b'"' => self.string().map(Value::String),
            b'-' | b'0'..=b'9' => self.number().map(Value::Number),
            _ => {
                for (word, value) in
                    [("null", Value::Null), ("true", true.into()), ("false", false.into())]
                {
                    if self.text[self.at..].starts_with(word) {
                        self.at += word.len();
                        return Ok(value);
                    }
                }
                Err("expected a value")
            }
        }
    }

    fn nested(
        &mut self,
        place: &Place<'_>,
        read: fn(&mut Self, &Place<'_>) -> Read<Value>,
    ) -> Read<Value> {
        if self.depth == MAX_DEPTH {
            return Err("lists and objects are nested too deep");
        }
        self.at += 1;
        self.depth += 1;
        let value = read(self, place);
        self.depth -= 1;
        value
    }

    fn list(&mut self, place: &Place<'_>) -> Read<Value> {
        let mut items = Vec::new();
        if self.next() == Some(b']') {
            self.at += 1;
            return Ok(Value::Array(items));
        }
        loop {
            items.push(self.value(&place.item(items.len()))?);
            match self.next().ok_or(ENDS)? {
                b',' => self.at += 1,
                b']' => break,
                _ => return Err("expected `,` or `]`"),
            }
        }
        self.at += 1;
        Ok(Value::Array(items))
    }

    fn object(&mut self, place: &Place<'_>) -> Read<Value> {
        let mut map = Map::new();
        if self.next() == Some(b'}') {
            self.at += 1;
            return Ok(Value::Object(map));
        }
        loop {
            if self.next().ok_or(ENDS)? != b'"' {
                return Err("expected a key in double quotes");
            }
            let key = self.string()?;
            if self.next().ok_or(ENDS)? != b':' {
                return Err("expected `:`");
            }
            self.at += 1;
            let value = self.value(&place.key(&key))?;
            if map.contains_key(&key) {
                let message = "is given twice; a key may stand only once in an object";
                self.errors.add(place.key(&key), message);
            }
            map.insert(key, value);
            match self.next().ok_or(ENDS)? {
                b',' => self.at += 1,
                b'}' => break,
                _ => return Err("expected `,` or `}`"),
            }
        }
        self.at += 1;
        Ok(Value::Object(map))
    }

    fn string(&mut self) -> Read<String> {
        let mut read = String::new();
        self.at += 1;
        loop {
            let from = self.at;
            while self.peek().is_some_and(|byte| byte != b'"' && byte != b'\\' && byte >= b' ') {
                self.at += 1;
            }
            read.push_str(&self.text[from..self.at]);
            match self.peek().ok_or(ENDS)? {
                b'"' => break,
                b'\\' => read.push(self.escape()?),
                _ => return Err("a control character must be escaped"),
            }
        }
        self.at += 1;
        Ok(read)
    }

    fn escape(&mut self) -> Read<char> {
        self.at += 1;
        let letter = self.peek().ok_or(ENDS)?;
        let escaped = match letter {
            b'"' | b'\\' | b'/' => char::from(letter),
            b'b' => '\u{8}',
            b'f' => '\u{c}',
            b'n' => '\n',
            b'r' => '\r',
            b't' => '\t',
            b'u' => return self.unicode(),
            _ => return Err("there is no such escape"),
        };
        self.at += 1;
        Ok(escaped)
    }

    /// Reads `\u` and four digits, twice for a surrogate pair.
    fn unicode(&mut self) -> Read<char> {
        const HALF: &str = "half of a surrogate pair";
        let mut code = self.four_digits()?;
        if (0xD800..0xDC00).contains(&code) {
            if !self.takes(b'\\') || self.peek() != Some(b'u') {
                return Err(HALF);
            }
            let low = self.four_digits()?;
            if !(0xDC00..0xE000).contains(&low) {
                return Err(HALF);
            }
            code = 0x1_0000 + ((code - 0xD800) << 10) + (low - 0xDC00);
        }
        char::from_u32(code).ok_or(HALF)
    }

    fn four_digits(&mut self) -> Read<u32> {
        let mut code = 0;
        for _ in 0..4 {
            self.at += 1;
            let digit = self.peek().ok_or(ENDS)?;
            code = code * 16
                + char::from(digit).to_digit(16).ok_or("expected four hexadecimal digits")?;
        }
        self.at += 1;
        Ok(code)
    }

    fn number(&mut self) -> Read<Number> {
        let from = self.at;
        while let Some(b'0'..=b'9' | b'+' | b'-' | b'.' | b'e' | b'E') = self.peek() {
            self.at += 1;
        }
        self.text[from..self.at].parse().map_err(|_| "this is not a number")
    }
}
