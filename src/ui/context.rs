//! What the root component hands to every place, besides the state.

use crate::app::command::Command;
use crate::app::state::App;
use crate::ui::explorer::ExplorerResults;
use leaseline_draw::Shared;
use yew::prelude::*;

/// The scenario as a JSON file to download.
#[derive(Clone, PartialEq)]
pub(super) struct ScenarioFile {
    pub name: AttrValue,
    /// A `data:` URL with the file's contents.
    pub url: AttrValue,
}

/// Derived state and callbacks shared by all layouts.
pub(super) struct PageContext {
    /// The state from before the drag in progress. Rendering from it skips work on every frame.
    pub settled: Shared<App>,
    pub scenario_file: ScenarioFile,
    /// The URL that shared links start with.
    pub base_url: AttrValue,
    /// The results of exploring other schedules.
    pub explorer: ExplorerResults,

    /// Whether to use the phone layout.
    pub phone: bool,
    /// Whether the header has no room for the buttons of a place.
    pub is_narrow: bool,
    pub dispatch: Callback<Command>,
}
