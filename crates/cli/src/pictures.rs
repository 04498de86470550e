//! `leaseline pictures`: draws the pictures that are published beside the page.

use std::fs;
use std::path::PathBuf;

use rayon::prelude::*;
use serde::Serialize;

use crate::input::Input;
use crate::output::{Output, write_file};
use crate::{Error, Result, svg};
use leaseline::course::gallery::{gallery, picture_name};
use leaseline_draw::pictures::{Theme, style};

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// The directory to write to. It is created if it is missing.
    folder: PathBuf,
}

#[derive(Serialize)]
struct IndexEntry {
    title: String,
    /// File names by variant. The base scenario has the key "".
    pictures: OrderedMap<String>,
}

/// A JSON object that keeps the gallery's order.
struct OrderedMap<T>(Vec<(String, T)>);

impl<T: Serialize> Serialize for OrderedMap<T> {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().map(|(key, value)| (key, value)))
    }
}

/// Draws every gallery scenario and variant, writes the style sheets for exported pictures, and
/// prints a JSON index of the files.
pub(crate) fn pictures(arguments: &Arguments) -> Result<Output> {
    let directory = &arguments.folder;
    fs::create_dir_all(directory)
        .map_err(|error| Error(format!("{}: cannot be created: {error}", directory.display())))?;
    for (name, theme) in [("light", Theme::Light), ("dark", Theme::Dark), ("print", Theme::Print)] {
        write_file(&directory.join(format!("{name}.css")), &style(theme))?;
    }
    let index = gallery().par_iter().map(|entry| {
        let input = Input::load(entry.name, None)?;
        let mut pictures = OrderedMap(Vec::new());
        for (variant, _) in input.scenarios() {
            let variant = variant.map(|variant| variant.name.as_str());
            let file = picture_name(entry.name, variant);
            write_file(&directory.join(&file), &svg::preview(&Input::load(entry.name, variant)?)?)?;
            pictures.0.push((variant.unwrap_or_default().to_owned(), file));
        }
        Ok((entry.name.to_owned(), IndexEntry { title: input.document.scenario.title, pictures }))
    });
    Ok(Output::compact_json(&OrderedMap(index.collect::<Result<_>>()?)))
}
