//! `leaseline link` and `leaseline open`: encode and decode links.

use leaseline_draw::figure::is_svg;
use leaseline_engine::scenario::link::{self, LONG_LINK_LEN};

use crate::input::{self, Input};
use crate::output::{Output, scenario_file_text};
use crate::{Error, Result};

#[derive(Debug, clap::Args)]
pub(crate) struct LinkArguments {
    /// Gallery names, files, links, or - for standard input.
    #[arg(required = true, value_name = "SCENARIO")]
    scenarios: Vec<String>,
    /// Link to this variant.
    #[arg(long, value_name = "NAME")]
    variant: Option<String>,
    /// The page's URL, optionally with display settings: "https://example.org/v1/?ui=min". Without
    /// it, only the fragment is printed.
    #[arg(long, value_name = "URL")]
    base: Option<String>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct OpenArguments {
    /// A URL, its fragment with or without `#`, a figure, or - for standard input.
    link: String,
}

pub(crate) fn link(arguments: &LinkArguments) -> Result<Output> {
    let base = arguments.base.as_deref().unwrap_or_default();
    if base.contains('#') {
        let message = "--base must not contain `#`: the fragment is reserved for the scenario";
        return Err(Error(message.to_owned()));
    }

    let mut output = Output::default();
    for name in &arguments.scenarios {
        let input = Input::load(name, arguments.variant.as_deref())?;
        let fragment = match input.document.lesson {
            Some(_) => link::encode_lesson(&input.document),
            None => link::encode(&input.document.scenario),
        };
        let url = format!("{base}#{}", fragment.map_err(|error| input.error(error))?);
        if url.len() > LONG_LINK_LEN {
            let warning = format!(
                "the link has {} characters; some programs truncate links longer than \
                 {LONG_LINK_LEN}",
                url.len()
            );
            output.warn(input.name, &[warning]);
        }
        output.push_line(&url);
    }
    Ok(output)
}

pub(crate) fn open(arguments: &OpenArguments) -> Result<Output> {
    let text = match arguments.link.as_str() {
        "-" => input::read_stdin()?,
        file if file.ends_with(".svg") => input::read_source(file)?,
        link => link.to_owned(),
    };
    let document = if is_svg(&text) {
        Input::parse(input::display_name(&arguments.link), &text)?.document
    } else {
        input::open_link(&text)?
    };
    Ok(Output::text(scenario_file_text(&document.value)))
}
