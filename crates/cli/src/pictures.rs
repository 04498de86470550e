//! `leaseline pictures`: draws the pictures that are published beside the page.

use std::path::{Path, PathBuf};
use std::rc::Rc;

use leaseline_course::gallery::{gallery, picture_name};
use leaseline_draw::Width;
use leaseline_draw::pictures::Picture;
use leaseline_engine::scenario::{PictureTheme, ViewMode};
use rayon::prelude::*;
use serde::Serialize;

use crate::Result;
use crate::input::Input;
use crate::output::{FileKind, Output, create_directory, write_file};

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

/// Draws every gallery scenario and variant, and prints a JSON index of the files.
pub(crate) fn pictures(arguments: &Arguments) -> Result<Output> {
    let directory = &arguments.folder;
    create_directory(directory)?;
    let index = gallery()
        .par_iter()
        .map(|entry| Ok((entry.name.to_owned(), draw_entry(entry.name, directory)?)))
        .collect::<Result<_>>()?;
    Ok(Output::compact_json(&OrderedMap(index)))
}

/// Writes the pictures of one gallery scenario and its variants.
fn draw_entry(name: &str, directory: &Path) -> Result<IndexEntry> {
    let base = Input::load(name, None)?;
    let mut pictures = Vec::new();
    for (variant, _) in base.scenarios() {
        let variant_name = variant.map(|variant| variant.name.as_str());
        let picture = preview(&Input::load(name, variant_name)?)?;
        let file = picture_name(name, variant_name);
        write_file(&directory.join(&file), FileKind::Picture, &picture)?;
        pictures.push((variant_name.unwrap_or_default().to_owned(), file));
    }
    Ok(IndexEntry { title: base.document.scenario.title, pictures: OrderedMap(pictures) })
}

/// Draws a scenario as the playground first shows it.
fn preview(input: &Input<'_>) -> Result<String> {
    let run = input.run(&input.document.scenario)?;
    let scene = Rc::new(Width::SCREEN.lay_out(&run, ViewMode::Simple));
    let picture = Picture::new(scene, &input.title(), run.description());
    Ok(Picture { theme: PictureTheme::Auto, ..picture }.to_svg())
}
