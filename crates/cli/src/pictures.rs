//! `leaseline pictures`: draws the pictures that are published beside the page.

use std::fs;
use std::path::PathBuf;

use serde_json::{Map, Value, json};

use crate::parallel::in_parallel;
use crate::{BadInput, Output, input, svg};
use leaseline::scenario::{self, Scenario, picture_name};
use leaseline_draw::pictures::{Theme, style};

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// The folder to write to. It is created if it is missing.
    folder: PathBuf,
}

/// Draws every scenario of the gallery and every variant, and writes the style sheets for pictures
/// that the page exports. Prints a JSON object with each scenario's title and its files by variant;
/// the file of the scenario itself has the key "".
pub(crate) fn pictures(arguments: &Arguments) -> Result<Output, BadInput> {
    let folder = &arguments.folder;
    fs::create_dir_all(folder)
        .map_err(|error| BadInput(format!("{}: cannot be created: {error}", folder.display())))?;
    for (name, theme) in [("light", Theme::Light), ("dark", Theme::Dark), ("print", Theme::Print)] {
        svg::write(&folder.join(format!("{name}.css")), &style(theme))?;
    }
    let mut index = Map::new();
    let mut drawings: Vec<(String, String, Scenario)> = Vec::new();
    for entry in scenario::gallery() {
        let document = input::document(entry.name)?;
        let title = &document.scenario.title;
        let mut files = Map::new();
        for (variant, scenario, _) in input::runs(&document) {
            let file = picture_name(entry.name, variant);
            files.insert(variant.unwrap_or_default().to_owned(), file.clone().into());
            drawings.push((file, svg::title(title, variant), scenario.clone()));
        }
        index.insert(entry.name.to_owned(), json!({ "title": title, "pictures": files }));
    }
    for written in in_parallel(&drawings, |(file, title, scenario)| {
        svg::write(&folder.join(file), &svg::decided(title, scenario)?)
    }) {
        written?;
    }
    Ok(Output { result: format!("{}\n", Value::Object(index)), ..Output::default() })
}
