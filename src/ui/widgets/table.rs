//! Parts of tables.

use yew::prelude::*;

/// Renders a table's row of column headings.
pub(crate) fn table_head(headings: &[&'static str]) -> Html {
    let cells = headings.iter().map(|&heading| html! { <th scope="col">{ heading }</th> });
    html! { <thead><tr>{ for cells }</tr></thead> }
}
